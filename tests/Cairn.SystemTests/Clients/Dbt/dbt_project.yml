# Peers/Python/dbt_runs.py adds the profile and the seed, and sets RUN to 1, 2 and 3.
name: shop
profile: shop
flags:
  send_anonymous_usage_stats: false
models:
  +persist_docs: {relation: true, columns: true}
