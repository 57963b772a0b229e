#!/bin/bash
# Starts the server, like the script that has this path in Bitnami's image.
MINIO_SCHEME=${MINIO_SCHEME:-http} exec /usr/bin/minio server "$@"
