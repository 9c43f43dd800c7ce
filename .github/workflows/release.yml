# Publishes the npm package and then the image when a tag such as v0.2.0 is pushed. See CONTRIBUTING.md.
# Everything is built and tried before anything is published. The two jobs that may publish run no code of the project or its dependencies.
name: Release
on:
  push:
    tags: ['v*']
permissions:
  contents: read
concurrency: release
defaults:
  run:
    shell: bash

jobs:
  pack:
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v5
        with: { persist-credentials: false }
      - uses: actions/setup-node@v5
        with: { node-version: 24 }
      - name: Compare the tag with the package's version
        run: test "$GITHUB_REF_NAME" = "v$(node -p "require('./package.json').version")"
      - name: Check that another image registry has its token
        env:
          LACKS_TOKEN: ${{ vars.IMAGE_REGISTRY != '' && secrets.IMAGE_TOKEN == '' }}
        run: test "$LACKS_TOKEN" = false
      - run: npm ci
      - run: npm run check
      - run: npm test
      # npm compares the repository with the provenance. The commit lets a second run recognise its own package.
      - name: Record the repository and the commit
        run: npm pkg set repository.type=git "repository.url=git+$GITHUB_SERVER_URL/$GITHUB_REPOSITORY.git" "gitHead=$GITHUB_SHA"
      - run: npm pack
      - uses: actions/upload-artifact@v6
        with: { name: package, path: sepiola-*.tgz, if-no-files-found: error, overwrite: true }

  build:
    strategy:
      matrix:
        include:
          - { runner: ubuntu-24.04, arch: amd64 }
          - { runner: ubuntu-24.04-arm, arch: arm64 }
    runs-on: ${{ matrix.runner }}
    env:
      ARCH: ${{ matrix.arch }}
    steps:
      - uses: actions/checkout@v5
        with: { persist-credentials: false }
      - name: Build the image
        run: docker build --tag "sepiola:$ARCH" --label "org.opencontainers.image.source=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY" .
      - name: Store an object in it
        timeout-minutes: 3
        run: |
          docker run --detach --name trial "sepiola:$ARCH" server /data
          docker exec trial mc ready local
          docker exec --env MC_HOST_trial=http://minioadmin:minioadmin@localhost:9000 trial \
            sh -ec 'mc mb trial/files; mc cp /etc/os-release trial/files; mc cat trial/files/os-release | cmp - /etc/os-release'
      - run: docker save --output "$ARCH.tar" "sepiola:$ARCH"
      - uses: actions/upload-artifact@v6
        with: { name: 'image-${{ matrix.arch }}', path: '${{ matrix.arch }}.tar', if-no-files-found: error, overwrite: true }

  package:
    needs: [pack, build]
    runs-on: ubuntu-24.04
    permissions:
      id-token: write
    steps:
      # Trusted publishing needs npm 11.5.1, which the current Node 24 includes.
      - uses: actions/setup-node@v5
        with: { node-version: 24, check-latest: true }
      - uses: actions/download-artifact@v7
        with: { name: package }
      - name: Publish the package
        run: |
          version=${GITHUB_REF_NAME#v}
          # If the query fails for a version that exists, npm refuses to publish it again.
          commit=$(npm view "sepiola@$version" gitHead) || commit=
          if [[ -z $commit ]]; then
            if [[ $version == *-* ]]; then tag=next; else tag=latest; fi
            npm publish "./sepiola-$version.tgz" --provenance --access public --tag "$tag"
          elif [[ $commit != "$GITHUB_SHA" ]]; then
            echo "sepiola@$version was published from commit $commit, but the tag is now at $GITHUB_SHA. Release a new version." >&2
            exit 1
          fi

  image:
    needs: package
    runs-on: ubuntu-24.04
    permissions:
      packages: write
    env:
      REGISTRY: ${{ vars.IMAGE_REGISTRY || 'ghcr.io' }}
      IMAGE: ${{ vars.IMAGE_NAME || github.repository }}
    steps:
      - uses: actions/download-artifact@v7
        with: { pattern: image-*, merge-multiple: true }
      - uses: docker/login-action@v4
        with:
          registry: ${{ env.REGISTRY }}
          username: ${{ vars.IMAGE_USER || github.actor }}
          password: ${{ secrets.IMAGE_TOKEN || github.token }}
      - name: Publish the image
        run: |
          name=$REGISTRY/${IMAGE,,}
          version=${GITHUB_REF_NAME#v}
          for arch in amd64 arm64; do
            docker load --input "$arch.tar"
            docker tag "sepiola:$arch" "$name:$version-$arch"
            docker push "$name:$version-$arch"
          done
          tags=(--tag "$name:$version")
          [[ $version == *-* ]] || tags+=(--tag "$name:latest")
          docker buildx imagetools create "${tags[@]}" "$name:$version-amd64" "$name:$version-arm64"
