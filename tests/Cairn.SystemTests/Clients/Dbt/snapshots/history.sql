{% snapshot dated %}
{{ config(target_schema='shop', unique_key='id', strategy='timestamp', updated_at='updated_at') }}
select * from {{ ref('orders') }}
{% endsnapshot %}

{% snapshot checked %}
{{ config(target_schema='shop', unique_key='id', strategy='check', check_cols='all', invalidate_hard_deletes=true) }}
select * from {{ ref('orders') }}
{% endsnapshot %}
