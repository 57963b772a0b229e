"""Checks of single catalog features, in which Cairn, PyIceberg and Trino must return the same rows."""

import json
import uuid
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from datetime import UTC, date, datetime, time
from decimal import Decimal

import pyarrow as pa
import pyarrow.parquet as pq
from pyiceberg.catalog import Catalog
from pyiceberg.io import load_file_io
from pyiceberg.io.pyarrow import schema_to_pyarrow
from pyiceberg.manifest import DataFile, DataFileContent, FileFormat, ManifestContent, ManifestEntry, ManifestWriterV2, write_manifest_list
from pyiceberg.table import Table
from pyiceberg.table.snapshots import Operation, Snapshot, Summary
from pyiceberg.table.update import AddSnapshotUpdate, SetSnapshotRefUpdate
from pyiceberg.typedef import Record
from servers import Document, fetch
from trino import Trino
from vended import assert_denied

NUMBERS = pa.schema({"n": pa.int64()})


class DeleteManifestWriter(ManifestWriterV2):
    def content(self) -> ManifestContent:
        return ManifestContent.DELETES

    @property
    def _meta(self) -> dict[str, str]:
        return {**super()._meta, "content": "deletes"}


def delete_by_equality(table: Table, numbers: list[int], partition: Record) -> None:
    """Neither peer writes equality deletes, so this commits them with PyIceberg's codecs."""
    parent, keys = table.refresh().current_snapshot(), table.schema().select("n")
    assert parent is not None
    stem, snapshot_id, number = f"{table.location()}/{uuid.uuid4()}", table.metadata.new_snapshot_id(), table.last_sequence_number + 1
    with table.io.new_output(f"{stem}.parquet").create() as output:
        pq.write_table(pa.table({"n": numbers}, schema_to_pyarrow(keys)), output)
    file = DataFile.from_args(
        content=DataFileContent.EQUALITY_DELETES,
        file_path=f"{stem}.parquet",
        file_format=FileFormat.PARQUET,
        partition=partition,
        record_count=len(numbers),
        file_size_in_bytes=len(table.io.new_input(f"{stem}.parquet")),
        equality_ids=list(keys.field_ids),
    )
    with DeleteManifestWriter(table.spec(), table.schema(), table.io.new_output(f"{stem}-m.avro"), snapshot_id, "deflate") as manifest:
        manifest.add(ManifestEntry.from_args(data_file=file))
    # PyIceberg declares equality_ids as longs. The specification and Trino require ints, which Avro encodes in the same way.
    content = table.io.new_input(f"{stem}-m.avro").open().read(1 << 20)
    with table.io.new_output(f"{stem}-m.avro").create(overwrite=True) as output:
        output.write(content.replace(b'136, "items": "long"', b'136, "items":  "int"'))
    with write_manifest_list(2, table.io.new_output(f"{stem}.avro"), snapshot_id, parent.snapshot_id, number, "deflate") as manifests:
        manifests.add_manifests([manifest.to_manifest_file(), *parent.manifests(table.io)])
    snapshot = Snapshot(
        snapshot_id=snapshot_id,
        parent_snapshot_id=parent.snapshot_id,
        sequence_number=number,
        manifest_list=f"{stem}.avro",
        summary=Summary(Operation.DELETE),
    )
    move = SetSnapshotRefUpdate(ref_name="main", type="branch", snapshot_id=snapshot_id)
    table.catalog.commit_table(table, (), (AddSnapshotUpdate(snapshot=snapshot), move))


@dataclass
class Peers:
    catalog: Catalog
    trino: Trino
    tables_url: str
    api_key: str

    def post(self, path: str, document: Document) -> bytes:
        return fetch(f"{self.tables_url}/v1/{path}", json.dumps(document).encode(), {"X-API-Key": self.api_key})

    def query(self, sql: str) -> list[Document]:
        return [json.loads(line) for line in self.post("query", {"sql": sql, "format": "jsonl"}).splitlines()]

    def execute(self, sql: str) -> None:
        self.post("query", {"sql": sql})

    def compact(self, name: str) -> None:
        self.execute(f"ALTER TABLE {name} ENABLE MAINTENANCE")
        self.post(f"tables/{name}/compact", {})
        self.execute(f"ALTER TABLE {name} DISABLE MAINTENANCE")

    def expect(self, name: str, numbers: list[int], ref: str = "main") -> None:
        """Checks the column n in Cairn and Trino."""
        ours = [row["n"] for row in self.query(f"SELECT n FROM {name} AT (VERSION => '{ref}') ORDER BY n")]
        theirs = [row[0] for row in self.trino.run(f"SELECT n FROM cairn.{name} FOR VERSION AS OF '{ref}' ORDER BY n")]
        assert ours == theirs == numbers, (name, ours, theirs)


def check_names(peers: Peers) -> None:
    catalog = peers.catalog
    catalog.create_namespace(("lake", "eu", "north"))
    assert catalog.list_namespaces(("lake", "eu")) == [("lake", "eu", "north")]
    table = catalog.create_table("lake.eu.first", NUMBERS)
    table.append(pa.table({"n": [1]}))
    table.manage_snapshots().create_branch(table.snapshots()[0].snapshot_id, "audit").commit()
    table.append(pa.table({"n": [2]}), branch="audit")
    catalog.drop_table("lake.eu.first")
    table = catalog.register_table("lake.eu.t", table.metadata_location)
    peers.execute('ALTER TABLE "lake.eu".t CREATE TAG v1')
    table.refresh().append(pa.table({"n": [3]}))
    for ref, numbers in {"audit": [1, 2], "v1": [1], "main": [1, 3]}.items():
        peers.expect('"lake.eu".t', numbers, ref)

    peers.execute('CREATE VIEW "lake.eu".v AS FROM "lake.eu".t')
    assert (catalog.list_tables("lake.eu"), catalog.list_views("lake.eu")) == ([("lake", "eu", "t")], [("lake", "eu", "v")])
    assert catalog.view_exists("lake.eu.v")
    catalog.drop_view("lake.eu.v")
    assert not catalog.view_exists("lake.eu.v")


def check_version_1(peers: Peers) -> None:
    created = peers.catalog.create_table("lake.created", NUMBERS, properties={"format-version": "1"})
    created.append(pa.table({"n": [1]}))
    assert created.format_version == 1
    peers.expect("lake.created", [1])

    # A transaction that is never committed writes all files but the metadata.
    location = "s3://cairn-tables/external/lake/old"
    draft = peers.catalog.create_table("lake.draft", NUMBERS, properties={"format-version": "1"})
    draft.io = load_file_io(peers.catalog.properties, location)
    draft.metadata = draft.metadata.model_copy(update={"location": location})
    transaction = draft.transaction()
    transaction.append(pa.table({"n": [1, 2]}))
    transaction.append(pa.table({"n": [3]}))
    with draft.io.new_output(f"{location}/metadata/v1.metadata.json").create() as output:
        output.write(transaction.table_metadata.model_dump_json().encode())
    table = peers.catalog.register_table("lake.old", f"{location}/metadata/v1.metadata.json")
    assert_denied(lambda: table.io.delete(table.snapshots()[0].manifest_list))
    peers.trino.run("INSERT INTO cairn.lake.old VALUES 4")
    peers.expect("lake.old", [1, 2, 3, 4])
    table.refresh().transaction().upgrade_table_version(2).commit_transaction()
    peers.trino.run("DELETE FROM cairn.lake.old WHERE n = 1")
    peers.compact("lake.old")
    peers.expect("lake.old", [2, 3, 4])
    assert sorted(table.refresh().scan().to_arrow()["n"].to_pylist()) == [2, 3, 4]


def check_equality_deletes(peers: Peers) -> None:
    peers.execute('CREATE TABLE lake.cdc AS SELECT range AS n, to_timestamp(0) AS "timestamp" FROM range(1, 6)')
    delete_by_equality(peers.catalog.load_table("lake.cdc"), [1, 2], Record(0))
    peers.expect("lake.cdc", [3, 4, 5])
    peers.execute("UPDATE lake.cdc SET n = n - 2 WHERE n <= 3")
    # These commits make Cairn merge the manifests, so that Trino reads the equality delete from one that Cairn wrote.
    for _ in range(8):
        peers.execute("UPDATE lake.cdc SET n = n + 1 WHERE n >= 5")
    peers.expect("lake.cdc", [1, 4, 13])
    peers.post("tables/lake.cdc/compact", {})
    peers.expect("lake.cdc", [1, 4, 13])


def check_compaction(peers: Peers) -> None:
    moment = datetime(2024, 1, 2, 3, tzinfo=UTC)
    keys = {"a b": "x", "b": True, "d": date(1960, 1, 1), "e": Decimal("-1.50"), "f": 0.5, "t": time(1), "z": moment}
    others = {"s": {"x": [1, None]}, "wide": Decimal(10**20), "raw": b"\xff", "local": moment.replace(tzinfo=None)}
    schema = pa.Table.from_pylist([{"n": 0, "k": 0} | keys | others]).schema.set(0, pa.field("n", pa.int64(), nullable=False))
    table = peers.catalog.create_table("lake.parts", schema)
    with table.update_spec() as spec:
        for key in keys:
            spec.add_identity(key)
    for number in range(8):
        table.append(pa.Table.from_pylist([{"n": number, "k": number or None} | keys | others, {"n": 10 + number}], schema))
    select = "SELECT * FROM cairn.lake.parts WHERE e = -1.5 AND d < DATE '1970-01-01' ORDER BY n"

    def read() -> list[object]:
        rows = table.refresh().scan().to_arrow().sort_by("n").to_pylist()
        return [rows, peers.trino.run(select), peers.query("FROM lake.parts ORDER BY n")]

    before = read()
    peers.compact("lake.parts")
    assert read() == before
    assert len(list(table.scan().plan_files())) == 2
    # Without a count of nulls, PyIceberg would drop the whole file.
    table.delete("k > 0")
    peers.expect("lake.parts", [0, *range(10, 18)])


def check_transforms(peers: Peers) -> None:
    peers.trino.run("""
        CREATE TABLE cairn.lake.hashed WITH (format_version = 1, partitioning = ARRAY['bucket(n, 2)', 'month(d)', 'truncate(s, 1)', 'u'])
        AS SELECT n, DATE '2024-01-02' AS d, 'abc' AS s, UUID '12151fd2-7586-11e9-8f9e-2a86e4085a59' AS u FROM UNNEST(sequence(1, 5)) t(n)
    """)
    peers.expect("lake.hashed", [1, 2, 3, 4, 5])
    peers.trino.run("ALTER TABLE cairn.lake.hashed SET PROPERTIES format_version = 2")
    peers.trino.run("DELETE FROM cairn.lake.hashed WHERE n = 2")
    peers.compact("lake.hashed")
    assert peers.trino.run("""SELECT count(*) FROM cairn.lake."hashed$snapshots" WHERE operation = 'replace'""") == [[1]]
    peers.trino.run("DELETE FROM cairn.lake.hashed WHERE n = 4 AND d = DATE '2024-01-02' AND s = 'abc'")
    peers.expect("lake.hashed", [1, 3, 5])


def check_workers(peers: Peers) -> None:
    busy = "SELECT count(*) FROM system.runtime.nodes WHERE NOT coordinator AND node_id IN (SELECT node_id FROM system.runtime.tasks "
    assert peers.trino.run(busy + "WHERE physical_input_bytes > 0)") == [[2]]


def check_keyed_stream(peers: Peers) -> None:
    """Flushes replace rows through the key index while compactions run, and a purge follows. The table is large enough for an index."""
    size = 140_000
    peers.execute("CREATE TABLE keyed (id VARCHAR PRIMARY KEY, timestamp TIMESTAMPTZ, n BIGINT)")
    peers.execute(f"INSERT INTO keyed SELECT i::VARCHAR, to_timestamp(i % 3 * 86400), 0 FROM range({size}) t(i)")
    expected = {str(key): 0 for key in range(size)}

    def compare() -> None:
        rows = peers.catalog.load_table("default.keyed").scan(selected_fields=("id", "n")).to_arrow()
        assert sorted(zip(rows["id"].to_pylist(), rows["n"].to_pylist(), strict=True)) == sorted(expected.items())
        totals = [len(expected), len(expected), sum(expected.values())]
        sql = "SELECT count(*) AS a, count(DISTINCT id) AS b, CAST(sum(n) AS BIGINT) AS c FROM {}keyed"
        assert peers.trino.run(sql.format("cairn.default.")) == [totals] == [list(peers.query(sql.format(""))[0].values())]

    with ThreadPoolExecutor() as pool:
        for step in range(1, 25):
            keys = [str((step * 7 + row * 1_499) % (size + 9_000)) for row in range(100)]
            records = [{"id": key, "timestamp": f"1970-01-0{1 + int(key) % 4}T00:00:00Z", "payload": {"n": step}} for key in keys]
            compaction = pool.submit(peers.post, "tables/keyed/compact", {})
            peers.post("data/batch", {"table": "keyed", "records": records})
            peers.post("tables/keyed/fold", {})
            compaction.result()
            expected |= dict.fromkeys(keys, step)
    compare()
    peers.execute("ALTER TABLE keyed PURGE")
    compare()


CHECKS = [check_names, check_version_1, check_equality_deletes, check_compaction, check_transforms, check_workers, check_keyed_stream]
