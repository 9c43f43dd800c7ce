#!/bin/sh
# The image's entry point. It passes the arguments to sepiola, unless they are a command line for MinIO's image or for the image of mc.
case "$1 $2" in
  'sepiola '* | 'minio '* | 'mc '*) exec "$@" ;;
  'ready '* | 'alias '* | 'config host' | 'mb '* | 'rb '* | 'anonymous '* | 'policy '* | 'version enable' | 'version suspend' | 'event '* | 'admin '* | \
    'ls '* | 'stat '* | 'cat '* | 'cp '* | 'mirror '* | 'rm '*) exec mc "$@" ;;
  'server '* | 'gateway '* | --certs-dir* | '-S '* | '--quiet '* | '--anonymous '* | '--json '*) exec minio "$@" ;;
esac
exec sepiola "$@"
