{% macro replay__current_timestamp() %}now(){% endmacro %}

{% macro replay__snapshot_get_time() %}now()::timestamp without time zone{% endmacro %}

{% macro replay__list_schemas(database) %}
  {{ return(run_query("select distinct nspname from pg_namespace")) }}
{% endmacro %}

{% macro replay__create_schema(relation) %}
  {% call statement() %} create schema if not exists "{{ relation.schema }}" {% endcall %}
{% endmacro %}

{% macro replay__list_relations_without_caching(parent) %}
  {% set sql %}
    {% for kind in ["table", "view", "matview"] %}
      select '{{ parent.database }}' as database, {{ kind }}name as name, schemaname as schema, '{{ kind }}' as type
      from pg_{{ kind }}s where schemaname ilike '{{ parent.schema }}' union all
    {% endfor %}
    select distinct '', proname, n.nspname, 'function' from pg_proc join pg_namespace n on pronamespace = n.oid
    where n.nspname ilike '{{ parent.schema }}'
  {% endset %}
  {{ return(run_query(sql)) }}
{% endmacro %}

{% macro replay__get_columns_in_relation(relation) %}
  {% set sql %}
    select column_name, data_type, character_maximum_length, numeric_precision, numeric_scale
    from {{ relation.information_schema("columns") }} where table_name = '{{ relation.name }}'
    {{ "and table_schema = '%s'" % relation.schema if relation.schema else "" }} order by ordinal_position
  {% endset %}
  {{ return(sql_convert_columns_in_relation(run_query(sql))) }}
{% endmacro %}

{% macro replay__make_temp_relation(model, suffix) %}
  {{ return(model.replace_path(database=none, schema=none, identifier=model.name ~ suffix ~ "123456789012")) }}
{% endmacro %}

{% macro replay__alter_relation_comment(relation, text) %}
  comment on {{ relation.type }} {{ relation }} is $dbt_text${{ text }}$dbt_text$;
{% endmacro %}

{% macro replay__alter_column_comment(relation, columns) %}
  {% for column in adapter.get_columns_in_relation(relation) if column.name in columns %}
    comment on column {{ relation }}.{{ column.name }} is $dbt_text${{ columns[column.name].description }}$dbt_text$;
  {% endfor %}
{% endmacro %}

{% macro replay__snapshot_merge_sql(history, changes, columns) %}
  update {{ history }} set dbt_valid_to = FRESH.dbt_valid_to from {{ changes }} as FRESH
  where FRESH.dbt_scd_id::text = {{ history }}.dbt_scd_id::text and {{ history }}.dbt_valid_to is null
    and FRESH.dbt_change_type::text in ('update'::text, 'delete'::text);
  insert into {{ history }} ({{ columns | join(", ") }}) select FRESH.{{ columns | join(", FRESH.") }}
  from {{ changes }} as FRESH where FRESH.dbt_change_type::text = 'insert'::text;
{% endmacro %}
