# The Sepiola image. It runs a whole cluster with S3 on port 9000, or a server if it gets the command line or the variables of MinIO's image.
# See docs/operations/containers.md. BASE must be a Debian image with Node and npm.
ARG BASE=node:24-slim

# Dependabot does not read ARG, so this unused stage repeats the default. Podman could not use a stage's name as the default.
FROM node:24-slim AS for-dependabot

FROM $BASE AS build
WORKDIR /build
COPY . .
RUN npm ci --ignore-scripts && node scripts/build.ts --no-types && npm pack --ignore-scripts --silent
# The libraries come from the lock file, so the image has the versions that the tests used. `npm install` of the tarball would take newer versions.
RUN package=/opt/sepiola/lib/node_modules/sepiola && mkdir -p $package /opt/sepiola/bin \
  && tar -xzf sepiola-*.tgz -C $package --strip-components 1 --no-same-owner && cp package-lock.json .npmrc $package \
  && node scripts/build/mc.ts $package/mc.mjs && ln -s $package/dist/sepiola.js /opt/sepiola/bin/sepiola \
  && cd $package && npm ci --omit=dev --ignore-scripts
# A first start caches the compiled code, so that a server in a new container starts faster.
# The cache serves only the user root, and the CPU type that built the image. The status 124 means that the server ran until the timeout.
RUN timeout 3 /opt/sepiola/bin/sepiola server /tmp/first --address 127.0.0.1:0 --quiet || [ $? = 124 ]

FROM $BASE
RUN apt-get update && apt-get install -y --no-install-recommends ca-certificates curl tini && rm -rf /var/lib/apt/lists/* \
  && install -d -o 1000 -g 1000 -m 1777 /data /join && ln -s /opt/sepiola/lib/node_modules/sepiola/mc.mjs /usr/bin/mc
# As in MinIO's image, sh is bash, which replaces itself with the last command of `sh -c`, so that the server receives SIGTERM.
# Bitnami's data folder is not a VOLUME, because the entry point must see whether the user has mounted one.
RUN ln -sf bash /bin/sh && install -d -o 1001 -g 0 -m 1777 /bitnami/minio/data \
  && mkdir -p /opt/bitnami && cd /opt/bitnami && mkdir -p minio/bin minio-client/bin scripts/minio \
  && ln -s /usr/bin/minio minio/bin && ln -s /usr/bin/mc minio-client/bin \
  && ln -s /usr/bin/docker-entrypoint.sh scripts/minio/entrypoint.sh && ln -s /usr/bin/docker-entrypoint.sh scripts/minio/run.sh
COPY --from=build /opt/sepiola /opt/sepiola
COPY deploy/image/ /usr/bin/
# The data directory of `up` is a subdirectory, because the volume's root may contain lost+found.
ENV SEPIOLA_DIR=/data/sepiola SEPIOLA_IN_IMAGE=1 MC_CONFIG_DIR=/tmp/.mc
VOLUME /data
EXPOSE 9000
# There is no USER, because compose files for MinIO mount folders that only root can write. deploy/image/sepiola drops root for `up`.
# tini reaps the daemons that `sepiola cluster start` leaves to the first process.
ENTRYPOINT ["tini", "-s", "--", "/usr/bin/docker-entrypoint.sh"]
CMD []
