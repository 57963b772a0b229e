{{ config(materialized='incremental', on_schema_change='append_new_columns') }}
select id, updated_at {% if env_var('RUN') == '3' %}, customer {% endif %} from {{ ref('orders') }}
{% if is_incremental() %} where updated_at > (select max(updated_at) from {{ this }}) {% endif %}
