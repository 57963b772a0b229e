buckets:
  images:
    encryption: AES256
    quota: 1GiB
    lifecycle:
      - {id: DAILY, expiration: {days: 1}}
users:
  IRIS: {policies: [readwrite]}
keys:
  IRIS-key: {user: IRIS, secret: "the secret of Iris"}
