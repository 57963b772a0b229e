-- PostgresClientTests creates the tables and checks the output.
\dt
\dt+ sales.*
\dt sales.*
\d
\dv
\di sales.*
\dn
\du
\l
\d all_types
\d+ all_types
\d sales.orders
\d+ numbers
INSERT INTO all_types (b, i, l, f, d, n, s, dt, ts, tz, u, bin) VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, $12)
\bind t -1 9223372036854775807 0.1 0.25 12345678901234567890.123456789 ü 2024-02-29 '2024-02-29 01:02:03.456789' '2024-02-29 01:02:03+02' f81d4fae-7dec-11d0-a765-00a0c91e6bf6 '\\x005cff' \g
SELECT b, i, l, f, d, n, s, dt, ts, tz, u, bin FROM all_types WHERE i = $1 AND bin = $2 \bind -1 '\\x005cff' \g
