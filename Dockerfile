# The Sepiola image. By default it runs a whole cluster, with S3 on port 9000. For several containers, see deploy/ and docs/operations/containers.md.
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
# The data directory is a subdirectory, because the volume's root may contain lost+found.
ENV SEPIOLA_DIR=/data/sepiola
VOLUME /data
EXPOSE 9000
ENTRYPOINT ["sepiola"]
CMD ["up", "--s3-host", "0.0.0.0", "--restart"]
