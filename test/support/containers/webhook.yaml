# A compose file for MinIO: uploads are announced to a webhook.
services:
  receiver:
    image: node:24-slim
    init: true
    command:
      - node
      - -e
      - |
        require('node:http').createServer(async (request, response) => {
          console.log(request.headers.authorization, await require('node:stream/consumers').text(request))
          response.end()
        }).listen(3000)
  minio:
    image: minio/minio
    command: ["server", "/data"]
    depends_on: [receiver]
    environment:
      MINIO_NOTIFY_WEBHOOK_ENABLE_PRIMARY: "on"
      MINIO_NOTIFY_WEBHOOK_ENDPOINT_PRIMARY: http://receiver:3000/events
      MINIO_NOTIFY_WEBHOOK_AUTH_TOKEN_PRIMARY: hook-token
    ports: ["9300:9000"]
    healthcheck:
      test: curl -I --fail http://localhost:9000/minio/health/cluster || exit 1
      interval: 2s
      retries: 60
  setup:
    image: minio/mc
    depends_on:
      minio: { condition: service_healthy }
    entrypoint: ["/bin/bash", "-ec"]
    command:
      - |
        mc alias set local http://minio:9000 minioadmin minioadmin
        mc admin info local
        mc admin user add local uploader uploader-secret
        mc admin policy set local readwrite user=uploader
        mc mb -p local/uploads
        mc event add local/uploads arn:minio:sqs::PRIMARY:webhook --event put --suffix .txt
