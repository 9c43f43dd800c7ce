# A compose file for Bitnami's images: the server has no command, and mc finds it through variables.
services:
  minio:
    image: bitnami/minio
    environment:
      MINIO_ROOT_USER: app-user
      MINIO_ROOT_PASSWORD: app-password
      MINIO_DEFAULT_BUCKETS: uploads
      MINIO_API_PORT_NUMBER: 9600
      MINIO_CONSOLE_PORT_NUMBER: 9601
      MINIO_SCHEME: http
    ports: ["9600:9600", "9601:9601"]
    volumes: ["data:/bitnami/minio/data"]
    healthcheck:
      test: ["CMD", "/opt/bitnami/minio-client/bin/mc", "ls", "local/uploads"]
      interval: 5s
      retries: 60
  setup:
    image: bitnami/minio-client
    user: "1001"
    depends_on:
      minio: { condition: service_healthy }
    environment:
      MINIO_SERVER_HOST: minio
      MINIO_SERVER_PORT_NUMBER: 9600
      MINIO_SERVER_ROOT_USER: app-user
      MINIO_SERVER_ROOT_PASSWORD: app-password
    command: /bin/sh -c 'set -o pipefail && echo meow | mc pipe minio/uploads/cat && mc admin user ls minio'
volumes:
  data:
