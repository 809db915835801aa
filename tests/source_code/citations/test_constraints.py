"""Which edits of models, schemas and migrations weaken the unique constraint behind a safeguard."""

import pytest

from archlint.source_code.citations.constraints import ConstraintChange, ConstraintUse
from archlint.source_code.citations.source_files import CodeFile

GUARD = "receipt, created = Receipt.objects.get_or_create(order_id=order.id)"

# Each has the unique column `order_id` of `Receipt`, and the edits that weaken it.
SCHEMAS = {
    "field.py": (
        "class Receipt(Model):\n    order_id = CharField(\n        max_length=40,\n        unique=True,\n    )\n",
        [("        unique=True,\n", ""), ("True", "False")],
    ),
    "one.py": (
        "class Receipt(Model):\n    order = OneToOneField(Basket, on_delete=CASCADE)\n",
        [("OneToOneField", "ForeignKey")],
    ),
    "together.py": (
        'class Receipt(Model):\n    class Meta:\n        unique_together = [("order_id", "shop")]\n',
        [('"shop"', '"shop", "day"'), ("unique_together", "ordering")],
    ),
    "meta.py": (
        "class Receipt(Model):\n    class Meta:\n        constraints = [\n            models.UniqueConstraint(\n"
        '                fields=["order_id"],\n                name="once",\n            ),\n        ]\n',
        [('"order_id"', '"order_id", "day"'), ('"once",', '"once", condition=Q(live=True),')],
    ),
    "alchemy.py": (
        'class Row(Base):\n    __tablename__ = "receipts"\n    order_id = Column(String, unique=True)\n',
        [(", unique=True", "")],
    ),
    "Field.java": (
        "@Entity\npublic class Receipt {\n  @Column(nullable = false, unique = true)\n  private String orderId;\n}\n",
        [(", unique = true", "")],
    ),
    "Table.java": (
        '@Table(uniqueConstraints = @UniqueConstraint(columnNames = {"order_id"}))\npublic class Receipt {\n}\n',
        [('"order_id"', '"order_id", "day"')],
    ),
    "Context.cs": (
        "class Db {\n  void Build(B b) {\n    b.Entity<Receipt>()\n      .HasIndex(r => r.OrderId)\n"
        "      .IsUnique();\n  }\n}\n",
        [
            ("\n      .IsUnique()", ""),
            ("r.OrderId", "new { r.OrderId, r.Day }"),
            ("IsUnique()", 'IsUnique().HasFilter("live")'),
        ],
    ),
    "Receipt.cs": (
        "[Index(nameof(OrderId), IsUnique = true)]\npublic class Receipt {\n}\n",
        [(", IsUnique = true", "")],
    ),
    "gorm.go": (
        'package m\ntype Receipt struct {\n\tOrderID string `gorm:"size:40;uniqueIndex:once"`\n'
        '\tDay int `gorm:""`\n}\n',
        [("uniqueIndex:once", "index"), ('gorm:""', 'gorm:"uniqueIndex:once"')],
    ),
    "ent.go": (
        "package m\nfunc (Receipt) Indexes() []ent.Index {\n\treturn []ent.Index{\n"
        '\t\tindex.Fields("order_id").\n\t\t\tUnique(),\n\t}\n}\n',
        [(".\n\t\t\tUnique()", ""), ('"order_id"', '"order_id", "day"')],
    ),
    "column.ts": (
        "export class Receipt {\n  @Column({\n    unique: true,\n  })\n  orderId: string;\n}\n",
        [("true", "false")],
    ),
    "decorator.ts": ("class Receipt {\n  @Unique\n  @Column\n  orderId: string;\n}\n", [("  @Unique\n", "")]),
    "class.ts": (
        '@Entity()\n@Index(["orderId"], { unique: true })\nexport class Receipt {\n}\n',
        [('"orderId"', '"orderId", "day"')],
    ),
    "mongoose.js": (
        "const receiptSchema = new Schema({\n  orderId: { type: String, unique: true },\n  note: String,\n});\n",
        [(", unique: true", "")],
    ),
    "schema.prisma": (
        "model Receipt {\n  orderId String @unique\n  day Int\n}\n",
        [(" @unique", ""), ("@unique\n", "\n  @@unique([orderId, day])\n")],
    ),
    "schema.rb": (
        'create_table "receipts", force: :cascade do |t|\n  t.index ["order_id"], name: "once", unique: true\nend\n',
        [(", unique: true", ""), ('"order_id"', '"order_id", "day"'), ("true", 'true, where: "live"')],
    ),
    "table.php": (
        "<?php\nSchema::create('receipts', function ($table) {\n    $table->string('order_id')->unique();\n});\n",
        [("->unique()", "")],
    ),
    "table.sql": (
        "CREATE TABLE IF NOT EXISTS public.receipts (\nnote text,\nCONSTRAINT once UNIQUE (order_id)\n);\n",
        [("(order_id)", "(order_id, day)"), (",\nCONSTRAINT once UNIQUE (order_id)", "")],
    ),
    "key.sql": ("CREATE TABLE receipts (order_id text PRIMARY KEY, note text);\n", [(" PRIMARY KEY", "")]),
    "index.sql": (
        "CREATE UNIQUE INDEX once\nON receipts (order_id);\n",
        [("UNIQUE ", ""), (");", ") WHERE live;")],
    ),
}
WEAKENINGS = [(path, text, text.replace(*edit)) for path, (text, edits) in SCHEMAS.items() for edit in edits]


def is_weakened(before: dict[str, str], after: dict[str, str], guard: str = GUARD) -> bool:
    def snapshot(files):
        return lambda path: CodeFile(path, files.get(path, "").encode())

    def paths_in(folder):
        return [path for path in before if path.rpartition("/")[0] == folder]

    change = ConstraintChange(after, snapshot(before), snapshot(before | after), paths_in)
    return any(ConstraintUse(guard, "", "shop/pay.py").relies_on(lost.constraint) for lost in change.lost)


@pytest.mark.parametrize(("path", "old", "new"), WEAKENINGS)
def test_only_weakening_the_guards_own_constraint_counts(path, old, new):
    def is_weakened_as(*renamings):
        texts = [old, new]
        for renaming in renamings:
            texts = [text.replace(*renaming) for text in texts]
        return is_weakened({path: texts[0]}, {path: texts[1]})

    assert is_weakened_as()
    assert not is_weakened({path: new}, {path: old})
    assert not is_weakened_as(("eceipt", "efund"))
    assert not is_weakened_as(("rder", "ffer"))


@pytest.mark.parametrize(
    ("path", "old", "new"),
    [
        ("field.py", "40", "80"),
        ("field.py", "max_length=40", 'help_text="Who pays"'),
        (
            "field.py",
            "        unique=True,\n    )\n",
            '    )\n    class Meta:\n        unique_together = ["order_id"]\n',
        ),
        ("meta.py", "once", "only_once"),
        ("schema.rb", "once", "only_once"),
        ("gorm.go", "40", "80"),
        ("index.sql", "once\nON", "only_once ON"),
        ("table.sql", "note text", "note text, day date"),
    ],
)
def test_an_edit_that_keeps_the_constraint(path, old, new):
    text, _ = SCHEMAS[path]
    assert not is_weakened({path: text}, {path: text.replace(old, new)})


EARLIER = {"db/1.sql": "CREATE UNIQUE INDEX once ON receipts (order_id);\nCREATE INDEX quick ON receipts (order_id);\n"}


@pytest.mark.parametrize(
    ("path", "text", "expected"),
    [
        ("2.sql", "DROP INDEX IF EXISTS once;", True),
        ("2.sql", "DROP INDEX quick;", False),
        ("2.down.sql", "DROP INDEX once;", False),
        ("2.sql", "-- +goose Up\nSELECT 1;\n-- +goose Down\nDROP INDEX once;", False),
        ("2.sql", "DROP INDEX once;\nCREATE UNIQUE INDEX anew ON receipts (order_id);", False),
        ("2.sql", "DROP INDEX once;\nCREATE UNIQUE INDEX once ON receipts (order_id, day);", True),
        ("2.sql", 'DROP INDEX "Receipt_orderId_key";', True),
        ("2.sql", 'DROP INDEX "Refund_orderId_key";', False),
        ("2.sql", "ALTER TABLE shop_receipt\n  DROP CONSTRAINT shop_receipt_order_id_key;", True),
        ("2.sql", "ALTER TABLE receipts DROP CONSTRAINT receipts_code_key;", False),
        ("2.sql", "ALTER TABLE receipts DROP CONSTRAINT receipts_order_id_fkey;", False),
        ("2.sql", "ALTER TABLE receipts DROP CONSTRAINT uq_17;", True),
        ("2.rb", "def change\n  remove_index :receipts, :order_id\nend", True),
        ("2.rb", "def change\n  remove_index :receipts, column: :order_id, unique: true\nend", True),
        ("2.rb", "def change\n  remove_index :receipts, :day\nend", False),
        ("2.rb", "def change\n  remove_index :refunds, :order_id\nend", False),
        (
            "2.rb",
            "def up\n  remove_index :receipts, :order_id\n  add_index :receipts, :order_id, unique: true\nend",
            False,
        ),
        (
            "2.rb",
            "def up\n  add_index :receipts, :order_id, unique: true\nend\ndef down\n"
            "  remove_index :receipts, :order_id\nend",
            False,
        ),
        (
            "2.rb",
            "def up\n  remove_index :receipts, :order_id\nend\ndef down\n"
            "  add_index :receipts, :order_id, unique: true\nend",
            True,
        ),
        (
            "2.py",
            'ops = [\n    migrations.RemoveConstraint(\n        model_name="receipt",\n'
            '        name="single",\n    ),\n]',
            True,
        ),
        ("2.py", 'ops = [migrations.RemoveConstraint(model_name="refund", name="single")]', False),
        ("2.py", 'ops = [migrations.AlterField(model_name="receipt", name="order_id", field=CharField())]', True),
        (
            "2.py",
            'ops = [migrations.AlterField(model_name="receipt", name="order_id", field=CharField(unique=True))]',
            False,
        ),
        ("2.py", 'ops = [migrations.AlterField(model_name="receipt", name="note", field=CharField())]', False),
        ("2.py", 'ops = [migrations.AlterUniqueTogether(name="receipt", unique_together=set())]', True),
        ("2.py", 'ops = [migrations.AlterUniqueTogether(name="receipt", unique_together={("code", "day")})]', False),
        ("2.py", 'def upgrade():\n    op.drop_constraint("single", "receipts", type_="unique")', True),
        ("2.py", 'def upgrade():\n    op.drop_constraint("single", "refunds", type_="unique")', False),
        ("2.php", "<?php\nSchema::table('receipts', function ($t) {\n    $t->dropUnique(['order_id']);\n});", True),
        (
            "2.js",
            'exports.up = async (q) => {\n  await q.removeConstraint("receipts", "receipts_order_id_key");\n};',
            True,
        ),
        ("2.ts", 'async function up(q) {\n  await q.query(`DROP INDEX "once"`);\n}', True),
        ("2.cs", 'void Up(B b) {\n  b.DropIndex(name: "IX_Receipts_OrderId", table: "Receipts");\n}', True),
    ],
)
def test_a_new_migration(path, text, expected):
    assert is_weakened(EARLIER, {f"db/{path}": f"{text}\n"}) is expected


@pytest.mark.parametrize(
    ("guard", "expected"),
    [
        ("Receipt.find_or_create_by(order_id: id)", True),
        ("Receipt::firstOrCreate(['order_id' => $id])", True),
        ("await prisma.receipt.upsert({ where: { orderId } })", True),
        ('db.Exec("INSERT INTO receipts (order_id) VALUES ($1) ON CONFLICT DO NOTHING", id)', True),
        ("try { receiptRepository.save(row(order.id)); } catch (DataIntegrityViolationException e) {", True),
        ("try { store.insert(orderId); } catch (DuplicateKeyException e) {", True),
        ("if redis.setnx(order_id, 1):", False),
        ("stripe.Charge.create(idempotency_key=order_id)", False),
        ("Refund.objects.get_or_create(order_id=order_id)", False),
    ],
)
def test_a_guard_relies_on_the_table_that_it_names_or_else_on_its_field(guard, expected):
    text, _ = SCHEMAS["key.sql"]
    assert is_weakened({"a.sql": text}, {"a.sql": ""}, guard) is expected


@pytest.mark.parametrize("code", ["class Receipt:\n    unique_orders = set(order_id)\n", 'tag("unique", order_id)\n'])
def test_another_use_of_the_word_is_no_constraint(code):
    assert not is_weakened({"a.py": code}, {"a.py": ""}, "store.insert_or_ignore(order_id)")
    assert not is_weakened({"a.py": code}, {"a.py": ""})
