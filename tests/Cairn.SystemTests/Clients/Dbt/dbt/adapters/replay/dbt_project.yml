name: dbt_replay
