select customer, total * {{ env_var('RUN') }} as scaled from {{ ref('totals') }}
