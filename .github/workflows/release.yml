# Publishes the image and the npm package when a tag such as v0.2.0 is pushed. See CONTRIBUTING.md.
name: Release
on:
  push:
    tags: ['v*']
permissions:
  contents: read
concurrency: release
env:
  REGISTRY: ${{ vars.IMAGE_REGISTRY }}
  IMAGE: ${{ vars.IMAGE_NAME }}

jobs:
  test:
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v5
        with: { persist-credentials: false }
      - uses: actions/setup-node@v5
        with: { node-version: 24 }
      - name: Compare the tag with the package's version
        run: test "$GITHUB_REF_NAME" = "v$(node -p "require('./package.json').version")"
      - name: Check that the image has a destination
        run: test -n "$REGISTRY" && test -n "$IMAGE"
      - run: npm ci
      - run: npm run check
      - run: npm test

  build:
    needs: test
    strategy:
      matrix:
        include:
          - { runner: ubuntu-24.04, arch: amd64 }
          - { runner: ubuntu-24.04-arm, arch: arm64 }
    runs-on: ${{ matrix.runner }}
    permissions:
      contents: read
      packages: write
    env:
      ARCH: ${{ matrix.arch }}
    steps:
      - uses: actions/checkout@v5
        with: { persist-credentials: false }
      - name: Build the image
        run: docker build --tag sepiola --label "org.opencontainers.image.source=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY" .
      - name: Store an object in it
        timeout-minutes: 3
        run: |
          docker run --detach --name trial sepiola server /data
          docker exec trial mc ready local
          docker exec --env MC_HOST_trial=http://minioadmin:minioadmin@localhost:9000 trial \
            sh -ec 'mc mb trial/files; mc cp /etc/os-release trial/files; mc cat trial/files/os-release | cmp - /etc/os-release'
      - uses: docker/login-action@v3
        with:
          registry: ${{ env.REGISTRY }}
          username: ${{ vars.IMAGE_USER || github.actor }}
          password: ${{ secrets.IMAGE_TOKEN || github.token }}
      - name: Push the image for this architecture
        run: |
          image=$REGISTRY/$IMAGE:${GITHUB_REF_NAME#v}-$ARCH
          docker tag sepiola "$image"
          docker push "$image"

  image:
    needs: build
    runs-on: ubuntu-24.04
    permissions:
      packages: write
    steps:
      - uses: docker/login-action@v3
        with:
          registry: ${{ env.REGISTRY }}
          username: ${{ vars.IMAGE_USER || github.actor }}
          password: ${{ secrets.IMAGE_TOKEN || github.token }}
      - name: Publish both architectures under one name
        run: |
          name=$REGISTRY/$IMAGE
          version=${GITHUB_REF_NAME#v}
          tags=(--tag "$name:$version")
          [[ $version == *-* ]] || tags+=(--tag "$name:latest")
          docker buildx imagetools create "${tags[@]}" "$name:$version-amd64" "$name:$version-arm64"

  package:
    needs: build
    runs-on: ubuntu-24.04
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@v5
        with: { persist-credentials: false }
      - uses: actions/setup-node@v5
        with: { node-version: 24 }
      - run: npm ci
      - run: npm pack
      - name: Publish the package
        env:
          NPM_TOKEN: ${{ secrets.NPM_TOKEN }}
        run: |
          registry=$(npm config get registry)
          npm config set "${registry#https:}:_authToken" "$NPM_TOKEN"
          if [[ $GITHUB_REF_NAME == *-* ]]; then tag=next; else tag=latest; fi
          npm publish ./sepiola-*.tgz --access public --tag "$tag"
