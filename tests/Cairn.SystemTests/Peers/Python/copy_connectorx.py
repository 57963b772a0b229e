"""Prints what connectorx reads from the server at a URL. copy_clients.py compares the output."""

import sys

import connectorx

QUERY = 'SELECT n, l, b, f, d, m, "Some Text", x, day, t, z, u FROM source'

for protocol in ("binary", "cursor"):
    table = connectorx.read_sql(sys.argv[1], QUERY, return_type="arrow", protocol=protocol)
    print(table.schema.types, *table.sort_by("n").to_pylist(), sep="\n")

print(connectorx.read_sql(sys.argv[1], "SELECT n, l, d, day FROM source ORDER BY n", protocol="csv").to_csv())
frame = connectorx.read_sql(sys.argv[1], QUERY, partition_on="n", partition_num=3)
print(frame.sort_values("n").to_csv(index=False))
