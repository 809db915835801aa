# Edits of cited code that no reader fully understands. Each edit is [what, result, file, old text, new text, ...].
# `value` is the call's field that cites `line` of the first file. An empty old text creates the file.
- id: a key for a provider and for an insert
  value: "idempotency: {key: booking_id}"
  line: 3
  files:
    book.ts: |
      export async function book(ref: string, seats: number) {
        const hold = await cards.holds.create({ seats }, { idempotencyKey: ref });
        await pool.query("INSERT INTO seats (booking_id, n) VALUES ($1, $2) ON CONFLICT (booking_id) DO NOTHING", [ref, seats]);
        return hold.id;
      }
  edits:
    - [the key leaves the SQL, blocks, book.ts, '(booking_id, n) VALUES ($1, $2) ON CONFLICT (booking_id) DO NOTHING", [ref, seats]', '(n) VALUES ($1)", [seats]']
    - [the column is renamed, review, book.ts, "(booking_id, n) VALUES ($1, $2) ON CONFLICT (booking_id)", "(trip_id, n) VALUES ($1, $2) ON CONFLICT (trip_id)"]
    - [only the conflict clause goes, review, book.ts, " ON CONFLICT (booking_id) DO NOTHING", ""]
    - - the key moves to a trigger
      - review
      - book.ts
      - '(booking_id, n) VALUES ($1, $2) ON CONFLICT (booking_id) DO NOTHING", [ref, seats]'
      - '(n) VALUES ($1)", [seats]'
      - db/2.sql
      - ""
      - "ALTER TABLE seats ALTER booking_id SET DEFAULT current_booking();\n"
    - [a log line, passes, book.ts, "  return hold", "  console.log(ref);\n  return hold"]
    - [a formatter wraps it, passes, book.ts, 'DO NOTHING", [ref, seats]);', "DO NOTHING\",\n    [ref, (seats)],\n  );"]

- id: a key in a language without a grammar
  value: "idempotency: {key: booking_id}"
  line: 2
  protection: watched
  files:
    Book.kt: |
      fun book(ref: String, seats: Int) {
          db.update("MERGE INTO seats (booking_id, n) VALUES (?, ?)", ref, seats)
      }
  edits:
    - [the key leaves the SQL, blocks, Book.kt, '(booking_id, n) VALUES (?, ?)", ref,', '(n) VALUES (?)",']
    - [a helper takes over, review, Book.kt, '"MERGE INTO seats (booking_id, n) VALUES (?, ?)"', "mergeSeats()"]

- id: a lookup that is named after the key
  value: "idempotency: {key: refund_id}"
  line: 5
  protection: verified
  files:
    refunds/refund.go: |
      package refunds

      func (r *Refunder) Start(ctx context.Context, claim *Claim) (*Refund, error) {
      	token := "refund/" + claim.ID
      	earlier, _ := r.store.LoadByIdempotencyKey(ctx, token)
      	if earlier != nil {
      		return earlier, nil
      	}
      	refund := newRefund(claim)
      	refund.IdempotencyKey = token
      	return refund, r.store.Insert(ctx, refund)
      }
    postgres/refunds.go: |
      package postgres

      func (t *Table) LoadByIdempotencyKey(ctx context.Context, token string) (*Refund, error) {
      	return t.one(ctx, "SELECT * FROM refunds WHERE token = $1", token)
      }

      func (t *Table) Count(ctx context.Context) (int, error) {
      	return t.scalar(ctx, "SELECT count(*) FROM refunds")
      }
  edits:
    - [the check loses its return, blocks, refunds/refund.go, "\t\treturn earlier, nil\n", "\t\tr.seen++\n"]
    - [the record loses the key, review, refunds/refund.go, "\trefund.IdempotencyKey = token\n", ""]
    - [the record only sometimes gets the key, review, refunds/refund.go, "\trefund.IdempotencyKey = token\n", "\tif claim.Large {\n\t\trefund.IdempotencyKey = token\n\t}\n"]
    - [the lookup's query changes, review, postgres/refunds.go, "token = $1", "token = $1 AND done"]
    - [another query changes, passes, postgres/refunds.go, "count(*)", "count(id)"]
    - [the lookup logs, passes, postgres/refunds.go, "\treturn t.one", "\tt.logger.Debug(token)\n\treturn t.one"]
    - [the record gains a field, passes, refunds/refund.go, "\trefund.Idem", "\trefund.Note = claim.Note\n\trefund.Idem"]

- id: a tested field that two methods of a type set
  value: "idempotency: {key: parcel_id}"
  line: 4
  files:
    parcels/ship.go: |
      package parcels

      func (d *Depot) Ship(ctx context.Context, parcel *Parcel) error {
      	if parcel.Stage == Shipped {
      		return nil
      	}
      	if err := d.carrier.CreateLabel(ctx, parcel); err != nil {
      		return err
      	}
      	return d.finish(ctx, parcel)
      }

      func (d *Depot) Cancel(ctx context.Context, parcel *Parcel) error {
      	parcel.Stage = Cancelled
      	return d.store.Save(ctx, parcel)
      }
    parcels/stages.go: |
      package parcels

      func (d *Depot) finish(ctx context.Context, parcel *Parcel) error {
      	parcel.Stage = Shipped
      	return d.store.Update(ctx, parcel)
      }
  edits:
    - [the called method loses the marker, noticed, parcels/stages.go, "\tparcel.Stage = Shipped\n", ""]
    - [the other method changes, passes, parcels/ship.go, "\tparcel.Stage = Cancelled\n", "\tparcel.Stage = Cancelled\n\tparcel.Fee = 0\n"]

- id: a line inside a claiming query
  value: "idempotency: {key: letter_id}"
  line: 5
  files:
    letters.py: |
      def deliver(letter_id, text):
          claimed = db.one("""
              UPDATE letters SET stage = 'printing'
               WHERE id = %s
                 AND stage = 'waiting'
           RETURNING stage
          """, (letter_id,))
          if not claimed:
              return
          printer.submit(text)
    rounds.py: |
      from letters import deliver

      def run(letter):
          deliver(letter.id, letter.text)
  edits:
    - [a failed claim only warns, noticed, letters.py, "        return\n", "        alerts.warn(letter_id)\n"]
    - [the caller passes another ID, review, rounds.py, "letter.id,", "letter.batch_id,"]
    - [the caller passes another text, passes, rounds.py, "letter.text", "letter.text.strip()"]
    - [the write gets an option, passes, letters.py, "submit(text)", "submit(text, duplex=True)"]

- id: a number that a function returns
  value: "pool: 12"
  line: 3
  files:
    Limits.java: |
      class Limits {
          int poolSize(Settings settings) {
              return settings.find("pool").orElse(12);
          }
      }
    Setup.java: |
      class Setup {
          void configure(Source source, Limits limits, Settings settings) {
              source.setMaximumPoolSize(limits.poolSize(settings));
              source.setName("main");
          }
      }
  edits:
    - [the caller adds to it, noticed, Setup.java, "poolSize(settings))", "poolSize(settings) + 4)"]
    - [the caller changes something else, passes, Setup.java, '"main"', '"main" + 2']

- id: a key from a digest
  value: "idempotency: {key: order_id}"
  line: 6
  files:
    Pay.cs: |
      public class Pay(Cards cards) {
          public async Task Run(Order order) {
              var digest = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
              digest.Feed(order.Id);
              var key = digest.GetHashAndReset();
              await cards.CreateAsync(order.Total, new RequestOptions { IdempotencyKey = key });
          }
      }
  edits:
    - [the clock is fed in, review, Pay.cs, "        var key", "        digest.Feed(DateTime.UtcNow);\n        var key"]
    - [nothing is fed in, review, Pay.cs, "        digest.Feed(order.Id);\n", ""]
    - [the order is validated, passes, Pay.cs, "        var key", "        order.Validate();\n        var key"]
    - [a directive for something else, passes, Pay.cs, "        var key", "#if TRACE\n        Tracer.Enter();\n#endif\n        var key"]
    - [a directive changes the key, review, Pay.cs, "        await", "#if TRACE\n        key = Fresh();\n#endif\n        await"]

- id: a key from a record
  value: "idempotency: {key: order_id}"
  line: 4
  protection: verified
  files:
    Pay.java: |
      class Pay {
        void run(Order order) {
          order.setState("paying");
          cards.create(order.getTotal(), Options.builder().setIdempotencyKey(order.getReference()).build());
        }
      }
  edits:
    - [the field is set again, review, Pay.java, "    cards.", "    order.setReference(next());\n    cards."]
    - [the record renews itself, review, Pay.java, "    cards.", "    order.renew(clock);\n    cards."]
    - [another field is set, passes, Pay.java, '"paying"', '"charging"']
    - [the record is passed on, passes, Pay.java, "    cards.", "    audit.add(order);\n    cards."]

- id: a marker that is only known by its verb
  value: "idempotency: {key: event_id}"
  line: 2
  files:
    handle.py: |
      def handle(event):
          if ledger.has_entry(event.id):
              return
          warm(event.shop)
          provision(event.plan)
          page.mark_stale()
  edits:
    - [the marking call goes, review, handle.py, "    page.mark_stale()\n", ""]
    - [one of several calls moves up, review, handle.py, "    warm(event.shop)\n", "", handle.py, "    if ledger", "    warm(event.shop)\n    if ledger"]
    - [the check goes, blocks, handle.py, "        return\n", "        pass\n"]

- id: a caller behind an interface
  value: "idempotency: {key: order_id}"
  line: 5
  protection: verified
  files:
    src/Acme.php: |
      <?php
      class Acme implements Gateway {
          public function collectFee($amount, $reference, $note) {
              $this->note = $note;
              return $this->http->post('/fees', ['amount' => $amount], ['idempotency_key' => $reference]);
          }
      }
    src/Fees.php: |
      <?php
      class Fees {
          public function run($fee) {
              $reference = 'fee-' . $fee->id;
              return $this->via->collectFee($fee->amount, $reference, 'monthly');
          }
      }
  edits:
    - [its key gets the time, review, src/Fees.php, "$fee->id;", "$fee->id . time();"]
    - [a new caller passes null, review, src/Late.php, "", "<?php\nfunction late($via) {\n    $via->collectFee(5, null, 'late');\n}\n"]
    - [a new caller passes a key, passes, src/Late.php, "", "<?php\nfunction late($via, $id) {\n    $via->collectFee(5, $id, 'late');\n}\n"]
    - [its amount and note change, passes, src/Fees.php, "$fee->amount, $reference, 'monthly'", "$fee->net, $reference, 'yearly'"]
    - [its variable is renamed, passes, src/Fees.php, "$reference =", "$ref =", src/Fees.php, "$reference,", "$ref,"]

- id: a claim that another file tests
  value: "idempotency: {key: event_id}"
  line: 3
  protection: watched
  files:
    claims.rb: |
      class Claims
        def try_acquire(event_id)
          row = table.conditional(event_id)
          row.fresh
        end
      end
    hook.rb: |
      class Hook
        def receive(event)
          return unless @once.try_acquire(event.id)
          ship(event.order)
        end
      end
  edits:
    - [the caller ignores the result, review, hook.rb, "return unless ", ""]
    - [the caller inverts the test, review, hook.rb, "unless", "if"]
    - [the caller does more, passes, hook.rb, "    ship(", "    audit(event)\n    ship("]

- id: a check that no reader understands
  value: "idempotency: {key: event_id}"
  line: 3
  protection: watched
  files:
    take.py: |
      def take(event):
          token = event.source + event.number
          state = tracker[token]
          if state > 3:
              return None
          title = event.title
          yield title, token
  edits:
    - [its branch loses the return, review, take.py, "return None", "pass"]
    - [its key is no longer passed on, review, take.py, "title, token", "title"]
    - [something else changes, passes, take.py, "event.title", "event.name"]

- id: a timeout through an alias
  value: "timeout: 4s"
  line: 5
  protection: verified
  files:
    app/api/quotes.ts: |
      import request from "@net";
      import { FOUR_SECONDS, ONE_MINUTE } from "#waits/short";

      export async function quote(symbol: string) {
        return request(`/quotes/${symbol}`, { timeout: 4000 });
      }
    tsconfig.base.json: |
      {
        // Shared by all packages.
        "compilerOptions": {"baseUrl": "libs", "paths": {"#waits/*": ["time/src/*-waits.ts"], "@net": ["http/request"],},},
      }
    app/tsconfig.json: '{"extends": "../tsconfig.base"}'
    libs/time/src/short-waits.ts: "export const FOUR_SECONDS = 4000;\nexport const ONE_MINUTE = 60000;\n"
    libs/http/request.ts: |
      export default function request(url: string, options: Options) {
        return fetch(url, { signal: AbortSignal.timeout(options.timeout) });
      }
  edits:
    - [an equal constant, passes, app/api/quotes.ts, "4000", "FOUR_SECONDS"]
    - [another constant, blocks, app/api/quotes.ts, "4000", "ONE_MINUTE"]
    - [the wrapper ignores it, noticed, libs/http/request.ts, ", { signal: AbortSignal.timeout(options.timeout) }", ""]
    - [the import names another module, noticed, app/api/quotes.ts, '"@net"', '"undici"']
    - [the import goes, noticed, app/api/quotes.ts, "import request from \"@net\";\n", ""]

- id: a call without a key
  value: "idempotency: none"
  line: 2
  protection: watched
  files:
    sms.js: |
      async function text(user, code) {
        await client.request("https://sms.example.org/v1/messages", {
          method: "POST",
          headers: { Accept: "application/json" },
          body: { to: user.phone, text: `Your code is ${code}` },
        });
      }
  edits:
    - [other data, passes, sms.js, "to: user.phone, text: `Your", "to: user.mobile, user_id: user.id, text: `The"]
    - [another header, passes, sms.js, "{ Accept:", '{ "X-Trace": trace(), Accept:']
    - [a timeout, passes, sms.js, "    method:", "    timeout: 3000,\n    method:"]
    - [its result is kept, passes, sms.js, "  await", "  const sent = await"]
    - [a key, review, sms.js, "{ Accept:", '{ "Idempotency-Key": code, Accept:']
    - [a request ID, review, sms.js, "{ to:", "{ clientToken: code, to:"]
    - [unknown headers, review, sms.js, "{ Accept:", "{ ...common(), Accept:"]
    - [a helper builds the headers, review, sms.js, '{ Accept: "application/json" }', "defaults()"]
    - [another URL, review, sms.js, "v1/messages", "v2/calls"]
    - [another client, review, sms.js, "client.", "mailer."]
    - [another method, review, sms.js, '"POST"', '"PUT"']
    - [retries, review, sms.js, "    method:", "    retry: 3,\n    method:"]

- id: an insert without a key
  value: "idempotency: none"
  line: 2
  files:
    log.py: |
      def note(cursor, visit):
          cursor.execute("INSERT INTO visits (page) VALUES (%s)", (visit.page,))
  edits:
    - [another column, passes, log.py, '(page) VALUES (%s)", (visit.page,', '(page, agent) VALUES (%s, %s)", (visit.page, visit.agent']
    - [a conflict clause, review, log.py, "(%s)", "(%s) ON CONFLICT DO NOTHING"]
    - [a key column, review, log.py, "(page) VALUES (%s)", "(page, request_id) VALUES (%s, %s)"]
    - [another table, review, log.py, "visits", "orders"]

- id: a constant behind an alias that hides its file
  value: "timeout: 4s"
  line: 2
  files:
    api.ts: |
      import { patience } from "@limits";
      export const load = (id: string) => axios.get(`/items/${id}`, { timeout: patience });
    tsconfig.json: '{"compilerOptions": {"paths": {"@limits": ["./shared/numbers.ts"]}}}'
    shared/numbers.ts: "export const patience = 4000;\nexport const pageSize = 50;\n"
  edits:
    - [the constant changes, noticed, shared/numbers.ts, "4000", "90000"]
    - [another constant changes, passes, shared/numbers.ts, "50", "60"]

- id: two wrappers with the same line
  value: "timeout: 4s"
  line: 2
  files:
    quotes.py: |
      def quote(api, symbol):
          return api.get_json(symbol, timeout=4)
    transport.py: |
      class Transport:
          def get_json(self, path, timeout):
              return self.pool.open(
                  path,
                  timeout=timeout,
              )

          def get_text(self, path, timeout):
              return self.pool.read(
                  path,
                  timeout=timeout,
              )
  edits:
    - [the called one drops it, review, transport.py, "open(\n            path,\n            timeout=timeout,", "open(\n            path,"]
    - [the other one drops it, passes, transport.py, "read(\n            path,\n            timeout=timeout,", "read(\n            path,"]

- id: a key that is required
  value: "idempotency: {key: order_id}"
  line: 3
  files:
    pay.js: |
      function send({ amount, key }) {
        if (!key) throw new Error("no key");
        return cards.submit(amount, { idempotencyKey: key });
      }
      function handle(request) {
        return send({ amount: request.amount, key: request.key });
      }
  edits:
    - [a null test replaces the error, review, pay.js, 'if (!key) throw new Error("no key");', "", pay.js, "{ idempotencyKey: key }", "key ? { idempotencyKey: key } : {}"]
    - [the error's text changes, passes, pay.js, "no key", "a key is required"]

- id: a call without a timeout
  value: "timeout: none"
  line: 4
  protection: watched
  files:
    ping.go: |
      package ping

      func Send(ctx context.Context, text string) {
      	client.Call(ctx, "POST", hook, text)
      }
  edits:
    - [other data, passes, ping.go, "hook, text)", 'hook, text+"!")']
    - [another context, review, ping.go, "Call(ctx,", "Call(limited(ctx),"]
    - [another target, review, ping.go, "hook,", "other,"]
    - [a further argument, review, ping.go, "hook, text)", "hook, text, short)"]

- id: a key that every caller passes
  value: "idempotency: {key: order_id}"
  line: 2
  protection: verified
  files:
    pay.py: |
      def send(amount, key):
          cards.submit(amount, idempotency_key=key)


      def pay(order):
          send(order.total, order.reference)
  edits:
    - [a null test, passes, pay.py, "cards.submit(amount, idempotency_key=key)", "options = {}\n    if key is not None:\n        options['idempotency_key'] = key\n    cards.submit(amount, **options)"]
    - [a null test with two calls, passes, pay.py, "cards.submit(amount, idempotency_key=key)", "if key:\n        cards.submit(amount, idempotency_key=key)\n    else:\n        cards.submit(amount)"]
    - [the opposite test, noticed, pay.py, "=key)", "=key if key is None else None)"]
    - [another test, blocks, pay.py, "=key)", "=key if amount > 5 else None)"]
    - [a null test and a caller without a key, blocks, pay.py, "=key)", "=key if key else None)", pay.py, "order.reference", "None"]

- id: a statement that the grammar rejects
  value: "idempotency: {key: order_id}"
  line: 4
  protection: verified
  files:
    pay.ts: |
      export async function pay(order: Order) {
        const key = `pay-${order.id}`;
        const lines = await prisma.$queryRaw<Line[]>`select * from lines where id = ${order.id}`;
        await cards.post(order.total, { idempotencyKey: key });
      }

      export function total(order: Order) {
        return order.net + order.tax;
      }
  edits:
    - [the key gets the time, blocks, pay.ts, "pay-${order.id}", "pay-${order.id}-${Date.now()}"]
    - [the statement changes, passes, pay.ts, "select *", "select sku"]
    - [the statement names the key, review, pay.ts, "id = ${order.id}`;\n  await", "id = ${key}`;\n  await"]
    - [another function breaks too, blocks, pay.ts, "order.net + order.tax", "order.net + + * order.tax", pay.ts, ", { idempotencyKey: key }", ""]

- id: a state that another class saves
  value: "idempotency: {key: top_up_id}"
  line: 3
  files:
    app/apply.rb: |
      class Apply
        def call(top_up)
          return if top_up.state == "booked"
          Book.call(top_up)
          wallet.credit(top_up.amount)
        end
      end
    lib/ledger/booking.rb: |
      class Book
        def self.call(entry)
          entry.update!(state: :booked, booked_at: Time.current)
        end

        def self.describe(entry)
          entry.title
        end
      end
  edits:
    - [the state is compared with a symbol, noticed, app/apply.rb, '"booked"', ":booked"]
    - [the state is only sometimes saved, noticed, lib/ledger/booking.rb, "Time.current)", "Time.current) if entry.large?"]
    - [another method changes, passes, lib/ledger/booking.rb, "entry.title", "entry.name"]

- id: a claim by state
  value: "idempotency: {key: bill_id}"
  line: 2
  files:
    collect.py: |
      def collect(bill):
          attempt, created = Attempt.objects.get_or_create(bill=bill.id, state="open")
          if not created:
              return
          cards.submit(attempt.id)
  edits:
    - [the state is overwritten, review, collect.py, "    cards.", "    history.last().update(state='failed')\n    cards."]
    - [another field is written, passes, collect.py, "    cards.", "    history.last().update(note='sent')\n    cards."]

- id: a class that raises for a duplicate
  value: "idempotency: {key: bill_id}"
  line: 4
  files:
    app/bill.rb: |
      class Bill
        def call(bill)
          Once.around do
            Once.register(bill.id)
            mailer.deliver(bill)
          end
        end
      end
    lib/support/guarding.rb: |
      class Once
        def self.settle(ids)
          raise Repeated if store.taken?(ids)
          store.take(ids)
        end
      end
  edits:
    - [it only reports the duplicate, review, lib/support/guarding.rb, "raise Repeated", "alert(ids)"]
    - [it counts too, passes, lib/support/guarding.rb, "    store.take(", "    @count += 1\n    store.take("]

- id: the second of two equal lookups
  value: "idempotency: {key: cart_id}"
  line: 6
  files:
    order.py: |
      def place(pk, has_coupon):
          if has_coupon:
              if not Cart.objects.select_for_update().filter(pk=pk).first():
                  return
          cart = Cart.objects.select_for_update().filter(pk=pk).first()
          if not cart:
              return
          orders.create(pk)
          Cart.objects.delete(pk)
  edits:
    - [a helper takes the lock, review, order.py, "cart = Cart.objects.select_for_update()", "cart = locked_carts()"]
    - [the lock goes, noticed, order.py, "cart = Cart.objects.select_for_update()", "cart = Cart.objects"]

- id: a flag that a chain of helpers sets
  value: "idempotency: {key: loan_id}"
  line: 4
  files:
    Close.php: |
      <?php
      class Close {
          public function run() {
              if (!$this->loan->is_closed) {
                  $this->closeParts()->finish()->save();
              }
          }
          private function closeParts() {
              $this->part->is_closed = true;
              return $this;
          }
          private function finish() {
              $this->loan->is_closed = true;
              $this->loan->note = 'done';
              return $this;
          }
      }
  edits:
    - [the flag isn't set, noticed, Close.php, "$this->loan->is_closed = true;", ""]
    - [the helper is renamed, passes, Close.php, "->finish()", "->end()", Close.php, "function finish", "function end"]

- id: a setting that another file passes on
  value: "timeout: 4s"
  line: 2
  files:
    Settings.cs: |
      public class Settings {
          public int CardTimeoutSeconds { get; set; } = 4;
      }
    Boot.cs: |
      public class Boot {
          public void Start(All all) {
              Cards.Wait = all.Cards.CardTimeoutSeconds;
              Cards.Name = "shop";
          }
      }
  edits:
    - [a number replaces it, noticed, Boot.cs, all.Cards.CardTimeoutSeconds, "90"]
    - [something else changes, passes, Boot.cs, '"shop"', '"store"']

- id: a setting that a framework reads
  value: "timeout: 4s"
  line: 3
  files:
    mail.php: |
      <?php
      function configure($host) {
          config(['mail' => ['host' => $host, 'timeout' => 4]]);
      }
  edits:
    - [it is set again, noticed, mail.php, "4]]);", "4]]);\n    override(['mail.timeout' => 90]);"]
    - [another one is set, passes, mail.php, "4]]);", "4]]);\n    override(['mail.port' => 90]);"]

- id: a key before a spread
  value: "idempotency: {key: order_id}"
  line: 2
  protection: watched
  files:
    pay.ts: |
      export async function pay(order: Order, extra: Options, late: Options) {
        return cards.post(url, order, { idempotencyKey: order.id, ...extra });
      }
  edits:
    - [the key goes, blocks, pay.ts, "idempotencyKey: order.id, ", ""]
    - [the key becomes random, blocks, pay.ts, "order.id", "crypto.randomUUID()"]
    - [a further spread, review, pay.ts, "...extra", "...extra, ...late"]
    - [a spread before it, passes, pay.ts, "{ idem", "{ ...late, idem"]
    - [the spread goes first, passes, pay.ts, "idempotencyKey: order.id, ...extra", "...extra, idempotencyKey: order.id"]

- id: a timeout after a spread
  value: "timeout: 3s"
  line: 2
  files:
    quote.ts: |
      export async function quote(extra: Options) {
        return http.get(url, { ...extra, timeout: 3000 });
      }
  edits:
    - [the spread goes last, review, quote.ts, "...extra, timeout: 3000", "timeout: 3000, ...extra"]
    - [a longer one is spread over it, blocks, quote.ts, "3000 }", "3000, ...SLOW }", quote.ts, "export", "const SLOW = { timeout: 60000 };\nexport"]
    - [another option is spread after it, passes, quote.ts, "3000 }", "3000, ...(debug && { trace: true }) }"]
