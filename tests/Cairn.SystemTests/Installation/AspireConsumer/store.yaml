buckets:
  declared: {anonymous: download}
