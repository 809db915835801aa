# Edits of what a cited check relies on: its helpers, its result and its unique constraint. See safety_net.yaml for the form.
- id: a model method on an unknown receiver
  value: &key "idempotency: {key: order_id}"
  line: 2
  files:
    shop/pay.py: |
      def pay(order):
          if not order.is_billable():
              return
          order.state = "billing"
          order.save()
          gateway.charge(order.total)
    shop/models.py: |
      from shop import rules
      from shop.base import Record


      class Order(Record):
          state = models.CharField(max_length=20)
          note = models.TextField()

          def is_billable(self):
              return rules.is_fresh(self.state) and not self.frozen

          def title(self):
              return self.note
    shop/base.py: |
      class Record(Model):
          @property
          def frozen(self):
              return self.frozen_at is not None
    shop/rules.py: |
      from shop.states import FRESH


      def is_fresh(state):
          return state in FRESH


      def is_late(day):
          return day > 30
    shop/states.py: |
      FRESH = ("new",)
      LATE = ("dunning",)
    shop/seats.py: |
      class Seat:
          def is_billable(self):
              return self.active

          def frozen(self):
              return False
  edits:
    - [the method, noticed, shop/models.py, "rules.is_fresh(self.state) and ", ""]
    - [the method is deleted, noticed, shop/models.py, "def is_billable", "def other"]
    - [its helper, review, shop/rules.py, "in FRESH", "!= 'paid'"]
    - [its helper's constant, review, shop/states.py, '("new",)', '("new", "billing")']
    - [an inherited property, review, shop/base.py, "is not None", "is None"]
    - [the import of its helper, review, shop/rules.py, "import FRESH", "import LATE as FRESH"]
    - [a new override, review, shop/gifts.py, "", "class Gift(Order):\n    def is_billable(self):\n        return True\n"]
    - [the model overrides a property, noticed, shop/models.py, "    def title", "    frozen = False\n\n    def title"]
    - [a comment and a log line, passes, shop/rules.py, "    return state in FRESH", "    # Why.\n    log.info(state)\n    return (\n        state in FRESH\n    )"]
    - [another method, passes, shop/models.py, "return self.note", "return self.note.upper()"]
    - [another column, passes, shop/models.py, "TextField()", "TextField(blank=True)"]
    - [another helper, passes, shop/rules.py, "30", "60"]
    - [another constant, passes, shop/states.py, "dunning", "late"]
    - [a namesake in another class, passes, shop/seats.py, "return False", "return True"]
    - [a namesake of the method, passes, shop/seats.py, "self.active", "self.used"]

- id: a scope and an enum in Ruby
  value: *key
  line: 3
  files:
    app/jobs/bill_job.rb: |
      class BillJob
        def perform(order)
          return if Bill.counted.where(order_id: order.id).exists? || order.wrapped_up?
          Bill.create!(order_id: order.id)
          Gateway.charge(order)
        end
      end
    app/models/bill.rb: |
      class Bill < ApplicationRecord
        default_scope { where(deleted: false) }
        scope :counted, -> { where(state: %w[sent paid]) }
        scope :recent, -> { where(day: 1) }
        validates :order_id, presence: true
      end
    app/models/order.rb: |
      class Order < ApplicationRecord
        include Closing
        enum state: { fresh: 0, closed: 1 }
      end
    app/models/concerns/closing.rb: |
      module Closing
        def wrapped_up?
          closed?
        end
      end
  edits:
    - [the scope, review, app/models/bill.rb, "sent paid", "paid"]
    - [the default scope, review, app/models/bill.rb, "deleted: false", "deleted: true"]
    - [a concern, review, app/models/concerns/closing.rb, "closed?", "false"]
    - [the enum's value, review, app/models/order.rb, "closed: 1", "closed: 2"]
    - [a further value, passes, app/models/order.rb, "closed: 1", "closed: 1, lost: 2"]
    - [another scope, passes, app/models/bill.rb, "day: 1", "day: 2"]
    - [a validation, passes, app/models/bill.rb, "presence: true", "numericality: true"]

- id: a getter and an enum in TypeScript
  value: *key
  line: 2
  files:
    src/pay.ts: |
      export async function pay(item: Purchase) {
        if (item.isOver) return;
        await cards.charge(item.total);
        await item.update({ stage: 2 });
      }
    src/db/purchase.ts: |
      import { Stage } from "../stage";
      export class Purchase {
        get isOver(): boolean {
          return this.stage === Stage.Paid;
        }
      }
    src/stage.ts: |
      export enum Stage {
        Fresh = 1,
        Paid = 2,
      }
    src/game.ts: |
      export class Game {
        get isOver() {
          return this.lives === 0;
        }
      }
  edits:
    - [the getter, noticed, src/db/purchase.ts, "Stage.Paid", "Stage.Fresh"]
    - [the enum's value, review, src/stage.ts, "Paid = 2", "Paid = 3"]
    - [a further value, passes, src/stage.ts, "Paid = 2,", "Paid = 2,\n  Lost = 3,"]
    - [a namesake, passes, src/game.ts, "=== 0", "< 1"]

- id: a method behind an interface in Go
  value: *key
  line: 4
  files:
    pay/pay.go: |
      package pay

      func (p *Payer) Pay(o *shop.Order) error {
      	if p.journal.Has(o.ID) || o.Wrapped() {
      		return nil
      	}
      	p.journal.Add(o.ID)
      	return p.cards.Charge(o)
      }
    shop/order.go: |
      package shop

      const lastStage = 3

      func (o *Order) Wrapped() bool {
      	return o.Stage >= lastStage
      }
    sql/journal.go: |
      package sql

      func (j *SQLJournal) Has(id string) bool {
      	return j.count(id) > 0
      }

      func (j *SQLJournal) count(id string) int {
      	return j.db.Scalar("SELECT count(*) FROM journal WHERE id = $1", id)
      }
    sql/tags.go: |
      package sql

      func (t *Tags) Has(id string) bool {
      	return t.all[id]
      }
  edits:
    - [a constant of the method, review, shop/order.go, "= 3", "= 4"]
    - [a helper of the implementation, review, sql/journal.go, "id = $1", "id = $1 AND day = today()"]
    - [a namesake, passes, sql/tags.go, "t.all", "t.some"]

- id: an inherited method in Java
  value: *key
  line: 3
  files:
    Payer.java: |
      class Payer {
        void pay(Order item) {
          if (item.wrappedUp()) return;
          item.setStage(Stage.PAID);
          cards.charge(item);
        }
      }
    Order.java: "class Order extends Document {\n  int total() { return 1; }\n}\n"
    Document.java: "class Document {\n  boolean wrappedUp() { return Stages.isLast(stage); }\n}\n"
    Stages.java: "class Stages {\n  static boolean isLast(Stage stage) { return stage == Stage.PAID; }\n}\n"
  edits:
    - [the method, noticed, Document.java, "Stages.isLast(stage)", "false"]
    - [its helper, review, Stages.java, "Stage.PAID", "Stage.SENT"]
    - [the base class, review, Order.java, "extends Document", "extends Draft"]
    - [another method, passes, Order.java, "return 1", "return 2"]

- id: a method that each Java object has
  value: *key
  line: 3
  files:
    Payer.java: |
      class Payer {
        void pay(Order item) {
          if (item.wrappedUp()) return;
          item.setStage(Stage.PAID);
          cards.charge(item);
        }
      }
    Order.java: |
      class Order {
        Stage stage;
        boolean wrappedUp() { return lastPhase().equals(stage) || stage.equals(Stage.VOID); }
        Receipt receipt() { return null; }
      }
    Receipt.java: "class Receipt {\n  public boolean equals(Object other) { return true; }\n}\n"
    Stage.java: "class Stage {\n  public boolean equals(Object other) { return this == other; }\n}\n"
  edits:
    - [in the tested class, review, Stage.java, "this == other", "false"]
    - [in another class, passes, Receipt.java, "return true", "return this == other"]

- id: a property in C#
  value: *key
  line: 3
  files:
    Payer.cs: |
      class Payer {
        void Pay(Order item) {
          if (item.WrappedUp) return;
          item.Stage = Stage.Paid;
          cards.Charge(item);
        }
      }
    Order.cs: |
      class Order {
        public bool WrappedUp => Stage == Stage.Paid || Voided;
        public bool Voided { get { return Flags > 1; } }
        public int Total => 1;
      }
  edits:
    - [the property, noticed, Order.cs, "Stage.Paid", "Stage.Sent"]
    - [a property that it reads, review, Order.cs, "> 1", "> 2"]
    - [another property, passes, Order.cs, "=> 1", "=> 2"]

- id: a scope and an accessor in PHP
  value: *key
  line: 4
  files:
    app/Pay.php: |
      <?php
      class Pay {
        public function handle($order) {
          if ($order->wrapped_up || Bill::counted()->where('order_id', $order->id)->exists()) { return; }
          Bill::create(['order_id' => $order->id]);
          $this->cards->charge($order);
        }
      }
    app/Models/Bill.php: |
      <?php
      class Bill extends Model {
        public function scopeCounted($query) { return $query->where('void', 0); }
        public function scopeRecent($query) { return $query->where('day', 1); }
      }
    app/Models/Order.php: |
      <?php
      class Order extends Model {
        public function getWrappedUpAttribute() { return $this->stage > 2; }
      }
  edits:
    - [the scope, review, app/Models/Bill.php, "'void', 0", "'void', 1"]
    - [the accessor, review, app/Models/Order.php, "> 2", "> 3"]
    - [another scope, passes, app/Models/Bill.php, "'day', 1", "'day', 2"]

- id: a claim that returns a flag
  value: *key
  line: 3
  files:
    claims.py: |
      def take(order_id):
          try:
              Claim.objects.create(order_id=order_id)
              return True
          except IntegrityError:
              return False
    pay.py: |
      from claims import take


      def pay(order):
          if take(order.id):
              cards.charge(order)
  edits:
    - [a duplicate succeeds, noticed, claims.py, "return False", "return True"]
    - [the result is inverted, noticed, claims.py, "return True", "return 0", claims.py, "return False", "return 1"]
    - [the success moves down, passes, claims.py, "        return True\n", "", claims.py, "return False\n", "return False\n    return True\n"]
    - [a log line, passes, claims.py, "        return False", "        log.info('again')\n        return False"]
    - [the caller ignores it, noticed, pay.py, "if take(order.id):\n        cards", "take(order.id)\n    cards"]
    - [the write leaves the branch, noticed, pay.py, "        cards", "        count()\n    cards"]
    - [the caller does more, passes, pay.py, "charge(order)\n", "charge(order)\n        notify(order)\n"]

- id: a claim that raises
  value: *key
  line: 3
  files:
    claims.rb: |
      class Claims
        def self.take(order_id)
          Claim.create!(order_id: order_id)
        end
      end
    pay.rb: |
      class Pay
        def call(order)
          Claims.take(order.id)
          Cards.charge(order)
        end
      end
  edits:
    - [the error is swallowed, noticed, claims.rb, "order_id: order_id)\n", "order_id: order_id)\n  rescue ActiveRecord::RecordNotUnique\n    nil\n"]
    - [the caller swallows it, noticed, pay.rb, "    Claims.take(order.id)\n", "    begin\n      Claims.take(order.id)\n    rescue StandardError\n      nil\n    end\n"]
    - [the caller drops it, noticed, pay.rb, "    Claims.take(order.id)\n", ""]
    - [the caller does more, passes, pay.rb, "charge(order)\n", "charge(order)\n    Mail.thank(order)\n"]

- id: a claim that returns an error
  value: *key
  line: 4
  files:
    store/claim.go: |
      package store

      func (s *Store) Take(id string) (bool, error) {
      	ok, err := s.redis.SetNX(id, 1, 0).Result()
      	if err != nil {
      		return false, err
      	}
      	return ok, nil
      }
  edits:
    - [it always succeeds, noticed, store/claim.go, "return ok, nil", "return true, nil"]
    - [it is inverted, noticed, store/claim.go, "return ok, nil", "return !ok, nil"]
    - [an error is a success, noticed, store/claim.go, "return false, err", "return true, nil"]
    - [the error is wrapped, passes, store/claim.go, "false, err", 'false, fmt.Errorf("take: %w", err)']

- id: a claim that returns a named result
  value: *key
  line: 2
  files:
    claim.ts: |
      export async function take(id: string) {
        const result = await pool.query("INSERT INTO claims (order_id) VALUES ($1) ON CONFLICT DO NOTHING", [id]);
        if (result.rowCount === 0) {
          return Outcome.Again;
        }
        return Outcome.First;
      }
    db/1.sql: |
      CREATE TABLE claims (id serial PRIMARY KEY, order_id text NOT NULL UNIQUE, day date, code text UNIQUE);
      CREATE TABLE notes (
        order_id text UNIQUE
      );
  edits:
    - [a duplicate is the first, noticed, claim.ts, "Outcome.Again", "Outcome.First"]
    - [the column is no longer unique, review, db/1.sql, "NULL UNIQUE", "NULL"]
    - [a migration drops the constraint, review, db/2.sql, "", "ALTER TABLE claims DROP CONSTRAINT claims_order_id_key;\n"]
    - [another column, passes, db/1.sql, "code text UNIQUE", "code text"]
    - [another table, passes, db/1.sql, "order_id text UNIQUE", "order_id text"]

- id: a unique field behind a helper
  value: *key
  line: 5
  files:
    shop/pay.py: |
      from shop.claims import first_time


      def pay(order):
          if not first_time(order.id):
              return
          cards.charge(order)
    shop/claims.py: |
      def first_time(number):
          return Receipt.objects.get_or_create(order_id=number)[1]
    shop/models.py: |
      class Receipt(Model):
          order_id = CharField(max_length=9, unique=True)


      class Order(Model):
          code = CharField(unique=True)
  edits:
    - [it is no longer unique, review, shop/models.py, "9, unique=True", "9"]
    - [its length, passes, shop/models.py, "=9", "=40"]
    - [another model, passes, shop/models.py, "(unique=True)", "()"]

- id: a unique field of a base class
  value: *key
  line: 4
  files:
    pay.py: |
      from models import Payment
      def pay(order_id):
          try:
              Payment.objects.create(order_id=order_id)
          except IntegrityError:
              return
          gateway.charge(order_id)
    models.py: |
      class Base(Model):
          order_id = CharField(unique=True)
          class Meta:
              abstract = True

      class Payment(Base):
          pass
  edits:
    - [it is no longer unique, review, models.py, "unique=True", ""]

- id: a Django manager
  value: *key
  line: 3
  files:
    pay.py: |
      from models import Payment
      def pay(order_id):
          if Payment.objects.settled().filter(order_id=order_id).exists():
              return
          Payment.objects.create(order_id=order_id)
          gateway.charge(order_id)
    models.py: |
      class Live(Manager):
          def get_queryset(self):
              return super().get_queryset().filter(deleted=False)

          def settled(self):
              return self.filter(state__in=[State.PAID])

      class State(TextChoices):
          PAID = "paid"
          NEW = "new"

      class Payment(Base):
          objects = Live()
          def create(self):
              return 1
    other.py: |
      class Report:
          def filter(self, x):
              return x
          def exists(self):
              return 1
  edits:
    - [its default scope, review, models.py, "deleted=False", "deleted=True"]
    - [its method, review, models.py, "[State.PAID]", "[]"]
    - [the enum's value, review, models.py, '"paid"', '"done"']
    - [another value, passes, models.py, '"new"', '"done"']
    - [another class's filter, passes, other.py, 'return x', 'return 2']
    - [another class's exists, passes, other.py, 'return 1', 'return 2']

- id: a claim in C#
  value: *key
  line: 4
  files:
    Claims.cs: |
      class Claims {
        public async Task<bool> Take(string id) {
          db.Claims.Add(new Claim { OrderId = id });
          try { await db.SaveChangesAsync(); }
          catch (DbUpdateException) { return false; }
          return true;
        }
      }
  edits:
    - [a duplicate succeeds, review, Claims.cs, "false", "true"]

- id: a claim in PHP
  value: *key
  line: 4
  files:
    Claims.php: |
      <?php
      class Claims {
        public function take($id) {
          $row = Claim::firstOrCreate(['order_id' => $id]);
          return $row->wasRecentlyCreated;
        }
      }
  edits:
    - [a duplicate succeeds, review, Claims.php, "$row->wasRecentlyCreated", "$row !== null"]

- id: a check that throws
  value: *key
  line: 2
  files:
    seen.js: |
      export async function once(id) {
        if (await redis.get(`k:${id}`)) {
          throw new Duplicate(id);
        }
        await redis.set(`k:${id}`, 1);
      }
  edits:
    - [it returns instead, noticed, seen.js, "throw new Duplicate(id)", "return"]
    - [a log line, passes, seen.js, "await redis.set", "console.log(1);\n  await redis.set"]

- id: a claim for its own function's write
  value: *key
  line: 2
  files:
    pay.py: |
      def pay(order):
          if not redis.set(order.id, 1, nx=True):
              return None
          r = gateway.charge(order)
          return r.id
  edits:
    - [it returns something else, passes, pay.py, "return r.id", "return r"]
    - [it handles another error, passes, pay.py, "    return r.id", "    try:\n        mail.send(r)\n    except MailError:\n        pass\n    return r.id"]

- id: the helpers that save a marker
  value: *key
  line: 3
  files:
    shop/pay.py: |
      def pay(order_id):
          order = session.get(Order, order_id)
          if order.is_closed():
              return
          gateway.charge(order.money())
          order.zorble()
          order.tell()
          session.commit()
    shop/models.py: |
      from shop.states import DONE


      class Order(Base):
          state: Mapped[str] = mapped_column(String(20), comment="Where it is")
          note: Mapped[str]

          def is_closed(self):
              return self.state in ("paid", "void")

          def zorble(self):
              self._move(DONE)

          def _move(self, target):
              self.state = target

          def money(self):
              return self.cents / 100

          def tell(self):
              self.note = "Thanks"
              mailer.send(self.address, self.state)
    shop/states.py: |
      DONE = "paid"
      LATE = "late"
  edits:
    - [another state, review, shop/models.py, "_move(DONE)", "_move('waiting')"]
    - [it saves nothing, review, shop/models.py, "self._move(DONE)", "pass"]
    - [its helper, review, shop/models.py, "self.state = target", "self.wanted = target"]
    - [its constant, review, shop/states.py, '"paid"', '"waiting"']
    - [the field is no column, review, shop/models.py, ': Mapped[str] = mapped_column(String(20), comment="Where it is")', " = None"]
    - [the field's comment, passes, shop/models.py, "Where it is", "Its state"]
    - [a log line, passes, shop/models.py, "        self._move", "        log.info(self.id)\n        self._move"]
    - [another constant, passes, shop/states.py, '"late"', '"dunning"']
    - [another field, passes, shop/models.py, "note: Mapped[str]", "note: Mapped[str | None]"]
    - [a method that only reads it, passes, shop/models.py, "Thanks", "Thank you"]
    - [a method that the write uses, passes, shop/models.py, "/ 100", "/ 100.0"]

- id: methods and fields that are assigned in JavaScript
  value: *key
  line: 4
  files:
    pay.js: |
      const { Order } = require("./order");
      async function pay(orderId) {
        const order = await Order.findById(orderId);
        if (order.wasBilled() || order.isVoid() || order.isHeld() || order.locked) return;
        await gateway.charge(order.total);
        order.close();
        await order.save();
      }
    order.js: |
      const schema = new mongoose.Schema({
        note: String,
        billedAt: Date,
      });
      schema.methods.wasBilled = function () {
        return Boolean(this.billedAt);
      };
      schema.methods.close = function () {
        this.billedAt = new Date();
      };
      schema.methods.title = function () {
        return "Order";
      };
      schema.virtual("locked").get(function () {
        return this.locks > 0;
      });
      const Order = mongoose.model("Order", schema);
      Order.prototype.isVoid = function () {
        return this.voided === 1;
      };
      Object.assign(Order.prototype, {
        isHeld() {
          return this.holds > 2;
        },
        label() {
          return "Label";
        },
      });
      module.exports = { Order };
  edits:
    - [a method, review, order.js, "Boolean(this.billedAt)", "Boolean(this.billedAt && this.seen)"]
    - [its return, review, order.js, "return Boolean", "Boolean"]
    - [a prototype's method, review, order.js, "=== 1", "=== 2"]
    - [a literal's method, review, order.js, "> 2", "> 3"]
    - [a virtual field, review, order.js, "> 0", "> 1"]
    - [the marker's method, review, order.js, "new Date()", "null"]
    - [the field is hidden, review, order.js, "billedAt: Date", "billedAt: { type: Date, select: false }"]
    - [the field is gone, review, order.js, "  billedAt: Date,\n", ""]
    - [the schema's options, review, order.js, "Date,\n})", "Date,\n}, { read: 'secondary' })"]
    - [a new field, passes, order.js, "  note:", "  room: { type: String },\n  note:"]
    - [another field, passes, order.js, "note: String", "note: { type: String, trim: true }"]
    - [another method, passes, order.js, 'return "Order"', 'return "An order"']
    - [another method of the literal, passes, order.js, '"Label"', '"A label"']

- id: a field in Java
  value: *key
  line: 5
  files:
    Pay.java: |
      class Pay {
          private Orders orders;
          void pay(String orderId) {
              Order order = orders.findById(orderId);
              if (order.isBilled() || order.getVoidedAt() != null) return;
              order.attach(gateway.charge(order.getTotal()));
              orders.save(order);
          }
      }
    Order.java: |
      @Getter
      class Order {
          private String receipt;
          private Instant voidedAt;
          private String note;
          boolean isBilled() { return receipt != null; }
          void attach(String id) { receipt = id; }
      }
    Seat.java: |
      class Seat {
          private String receipt;
      }
  edits:
    - [an annotation, review, Order.java, "private String receipt", "@Transient private String receipt"]
    - [a modifier, review, Order.java, "private String receipt", "private transient String receipt"]
    - [behind a generated getter, review, Order.java, "private Instant", "@Transient\n    private Instant"]
    - [the marker's method, noticed, Order.java, "receipt = id", "note = id"]
    - [another field, passes, Order.java, "private String note", "@Transient private String note"]
    - [a namesake, passes, Seat.java, "private", "@Transient private"]
    - [the repository becomes final, passes, Pay.java, "private Orders", "private final Orders"]

- id: a field in C#
  value: *key
  line: 3
  files:
    Pay.cs: |
      class Pay {
          void Run(Order order) {
              if (order.Billed) return;
              gateway.Charge(order.Total);
              order.Billed = true;
              db.SaveChanges();
          }
      }
    Order.cs: |
      class Order {
          public bool Billed { get; set; }
          public string Note { get; set; }
      }
  edits:
    - [an attribute, review, Order.cs, "public bool", "[NotMapped]\n    public bool"]
    - [another field, passes, Order.cs, "public string", "[NotMapped]\n    public string"]

- id: a field and a store in Go
  value: *key
  line: 4
  files:
    shop/pay.go: |
      package shop

      func Pay(order *Order, store *Store) error {
      	if order.Billed || store.Seen(order.ID) {
      		return nil
      	}
      	gateway.Charge(order.Total)
      	store.Audit(order.ID)
      	return store.Zorble(order.ID)
      }
    shop/order.go: |
      package shop

      type Order struct {
      	Billed bool `db:"billed"`
      	Note string `db:"note"`
      }
    shop/store.go: |
      package shop

      func (s *Store) Seen(id string) bool {
      	return s.db.Exists("SELECT 1 FROM receipts WHERE id = $1", id)
      }

      func (s *Store) Zorble(id string) error {
      	return s.db.Exec("INSERT INTO receipts (id) VALUES ($1)", id)
      }

      func (s *Store) Audit(id string) {
      	s.db.Exec("INSERT INTO audits (id) VALUES ($1)", id)
      }
  edits:
    - [a tag, review, shop/order.go, 'db:"billed"', 'db:"-"']
    - [the marker's table, noticed, shop/store.go, "INTO receipts", "INTO drafts"]
    - [another tag, passes, shop/order.go, 'db:"note"', 'db:"-"']
    - [another table, passes, shop/store.go, "INTO audits", "INTO events"]

- id: a field in TypeScript
  value: *key
  line: 3
  files:
    pay.ts: |
      import { Order } from "./order";
      export async function pay(order: Order) {
        if (order.billedAt) return;
        await gateway.charge(order.total);
        order.billedAt = new Date();
        await orders.save(order);
      }
    order.ts: |
      export class Order {
        @Column({ nullable: true })
        billedAt: Date;
        @Column()
        note: string;
      }
  edits:
    - [it is no column, review, order.ts, "  @Column({ nullable: true })\n", ""]
    - [another field, passes, order.ts, "  @Column()\n", ""]

- id: methods in the blocks of Ruby
  value: *key
  line: 2
  files:
    app/jobs/pay.rb: |
      def pay(order)
        return if order.fully_billed? || order.on_hold?
        Gateway.charge(order.total)
        order.wrap_up
      end
    app/models/order.rb: |
      class Order < ApplicationRecord
        concerning :Billing do
          def fully_billed?
            stage == "billed"
          end
        end

        define_method(:on_hold?) { holds > 0 }

        def wrap_up
          update!(stage: "billed")
        end

        def title
          "Order"
        end
      end
  edits:
    - [a method in a block, review, app/models/order.rb, '== "billed"', '== "seen"']
    - [a defined method, review, app/models/order.rb, "> 0", "> 1"]
    - [the marker's method, noticed, app/models/order.rb, 'stage: "billed"', 'stage: "waiting"']
    - [another method, passes, app/models/order.rb, '"Order"', '"An order"']

- id: a marker's method in PHP
  value: *key
  line: 3
  files:
    app/Pay.php: |
      <?php
      function pay(Order $item, $gateway) {
          if ($item->isFullyBilled()) return;
          $gateway->charge($item->total);
          $item->wrapUp();
      }
    app/Order.php: |
      <?php
      class Order extends Model {
          public function isFullyBilled() { return $this->stage === 'billed'; }
          public function wrapUp() { $this->update(['stage' => 'billed']); }
          public function title() { return 'Order'; }
      }
  edits:
    - [another state, review, app/Order.php, "=> 'billed'", "=> 'waiting'"]
    - [a property hides the column, review, app/Order.php, "Model {", "Model {\n    public $stage;"]
    - [another method, passes, app/Order.php, "'Order'", "'An order'"]
