# An image whose entry point is `sepiola`. Alone it is a cluster with S3 at port 9000; deploy/ makes one of several containers (docs/operations/containers.md).
FROM node:24-slim AS build
WORKDIR /build
COPY . .
RUN npm ci --ignore-scripts && npm pack && mv sepiola-*.tgz sepiola.tgz

FROM node:24-slim
WORKDIR /opt/sepiola
COPY --from=build /build/sepiola.tgz .
RUN npm install --global --no-audit --no-fund ./sepiola.tgz && npm cache clean --force
RUN install -d -o 1000 -g 1000 /data /join
USER 1000:1000
WORKDIR /data
# Below the volume's root, which may hold lost+found.
ENV SEPIOLA_DIR=/data/sepiola
VOLUME /data
EXPOSE 9000
ENTRYPOINT ["sepiola"]
CMD ["up", "--s3-host", "0.0.0.0", "--restart"]
