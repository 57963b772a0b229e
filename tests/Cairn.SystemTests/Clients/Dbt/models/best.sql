select * from {{ ref('report') }} order by scaled desc limit {{ env_var('RUN') }}
