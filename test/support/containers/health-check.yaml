# A compose file for MinIO: an application waits for health checks with curl and with mc.
services:
  minio:
    image: minio/minio
    command: server /data --console-address ":9001"
    environment:
      MINIO_ROOT_USER: app-user
      MINIO_ROOT_PASSWORD: app-password
    ports: ["9100:9000", "9101:9001"]
    volumes: ["./minio-data:/data"]
    healthcheck:
      test: ["CMD", "mc", "ready", "local"]
      interval: 5s
      timeout: 20s
      retries: 10
  archive:
    image: minio/minio
    entrypoint: sh
    command: -c 'mkdir -p /export/reports && /usr/bin/minio server --address :9100 /export'
    volumes: ["archive:/export"]
    healthcheck:
      test: ["CMD", "curl", "-f", "http://localhost:9100/minio/health/live"]
      interval: 5s
      retries: 60
  app:
    image: node:24-slim
    depends_on:
      minio: { condition: service_healthy }
      archive: { condition: service_healthy }
    command: [node, -e, "for (const host of ['minio:9000', 'archive:9100']) console.log(host, (await fetch('http://' + host + '/minio/health/ready')).status)"]
volumes:
  archive:
