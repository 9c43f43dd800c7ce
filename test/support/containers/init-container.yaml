# A compose file for MinIO: containers with mc create buckets, make one public and fill it.
services:
  minio:
    image: minio/minio
    user: "4321:4321"
    command: minio server /data
    environment:
      - MINIO_ACCESS_KEY=app-user
      - MINIO_SECRET_KEY=app-password
    ports: ["9200:9000"]
  create-buckets:
    image: minio/mc
    depends_on: [minio]
    volumes: ["./seed:/seed:ro"]
    entrypoint: >
      /bin/sh -c "
      until (/usr/bin/mc config host add store http://minio:9000 app-user app-password) do echo waiting && sleep 1; done;
      /usr/bin/mc rm -r --force store/assets;
      set -e;
      /usr/bin/mc mb --ignore-existing store/assets;
      /usr/bin/mc anonymous set download store/assets;
      /usr/bin/mc cp --recursive seed/ store/assets;
      "
  create-more:
    image: minio/mc
    depends_on:
      create-buckets: { condition: service_completed_successfully }
    environment:
      MC_HOST_store: http://app-user:app-password@minio:9000
    command: mb store/private
