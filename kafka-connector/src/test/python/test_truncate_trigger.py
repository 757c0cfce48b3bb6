"""Runs the manual's trigger for Flink CDC, whose PostgreSQL source sends no TRUNCATE."""

import re

from cdc_site.postgres import Postgres
from process_cluster import ROOT, ProcessCluster


def test_the_trigger_puts_a_delete_of_each_row_into_the_log(tmp_path):
    manual = (ROOT / "docs/flink/cdc.md").read_text("utf-8")
    [preparation] = re.findall(r"```sql\n(.*?)```", manual, re.DOTALL)
    with ProcessCluster(tmp_path, {}) as unstarted:
        postgres = Postgres(unstarted, tmp_path / "postgres.log", unstarted.reserve_port())
        postgres.sql(f"""
            CREATE TABLE products (id int PRIMARY KEY, name text);
            INSERT INTO products VALUES (1, 'pump'), (2, 'valve');
            {preparation}
            SELECT pg_create_logical_replication_slot('reader', 'test_decoding');
            TRUNCATE products;
            INSERT INTO products VALUES (1, 'seal');""")

        log = postgres.sql("SELECT data FROM pg_logical_slot_get_changes('reader', NULL, NULL)")

    assert re.findall(r"(\w+): id\[integer\]:(\d) name\[text\]:'(\w+)'", log) == [
        ("DELETE", "1", "pump"), ("DELETE", "2", "valve"), ("INSERT", "1", "seal")]
