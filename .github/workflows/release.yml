name: Release

on:
  push:
    tags: ['v*']

permissions:
  contents: read

env:
  IMAGES: controller-quorum broker admin-gateway zookeeper-shim schema-registry cli dev

jobs:
  # First, so that a wrong tag or changelog fails before the gate starts.
  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: actions/setup-node@v4
        with:
          node-version: 24
      - run: node tools/runtime/exec.mjs tools/release/github-release.ts build "$GITHUB_REF_NAME"
      - uses: actions/upload-artifact@v4
        with:
          name: release
          path: dist/release/
          if-no-files-found: error
          overwrite: true

  # An archive has the Node and the native packages of the machine that builds it, so each architecture needs a runner.
  images:
    needs: build
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    strategy:
      matrix:
        include:
          - { arch: x64, os: ubuntu-24.04 }
          - { arch: arm64, os: ubuntu-24.04-arm }
    env:
      ARCH: ${{ matrix.arch }}
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: actions/setup-node@v4
        with:
          node-version: 24
      - run: npm run release
      - name: Build the images
        run: |
          for image in $IMAGES; do
            options=(--build-arg "APP=$image")
            if [ "$image" = dev ]; then options=(--build-arg APP=cli --target dev); fi
            docker build -f docker/Dockerfile --build-context archives=dist/release "${options[@]}" \
              --build-arg "VERSION=${GITHUB_REF_NAME#v}" --build-arg "REVISION=$GITHUB_SHA" -t "milena-$image:$ARCH" .
          done
      - name: Start each image
        run: |
          for image in $IMAGES; do
            if [ "$image" != dev ]; then docker run --rm "milena-$image:$ARCH" --version; fi
          done
          docker run --detach --name dev "milena-dev:$ARCH"
          for _ in {1..60}; do
            if [ "$(docker inspect --format '{{.State.Health.Status}}' dev)" = healthy ]; then exit 0; fi
            sleep 1
          done
          docker logs dev
          exit 1
      - run: docker images --format '{{.Repository}}:{{.Tag}}' 'milena-*' | xargs docker save --output "$ARCH.tar"
      - uses: actions/upload-artifact@v4
        with:
          name: images-${{ matrix.arch }}
          path: ${{ matrix.arch }}.tar
          if-no-files-found: error
          overwrite: true
          retention-days: 7

  gate:
    needs: build
    uses: ./.github/workflows/ci.yml

  # Only the jobs below have credentials, and they install no dependencies.
  publish:
    needs: [images, gate]
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: actions/setup-node@v4
        with:
          node-version: 24
      - uses: actions/download-artifact@v4
        with:
          name: release
          path: dist/release/
      - run: node tools/release/github-release.ts publish "$GITHUB_REF_NAME"
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}

  publish-images:
    needs: publish
    if: vars.IMAGE_REGISTRY != ''
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    env:
      IMAGE_REGISTRY: ${{ vars.IMAGE_REGISTRY }}
    steps:
      - uses: actions/download-artifact@v4
        with:
          pattern: images-*
          merge-multiple: true
      - run: printenv REGISTRY_PASSWORD | docker login "${IMAGE_REGISTRY%%/*}" --username "$REGISTRY_USERNAME" --password-stdin
        env:
          REGISTRY_USERNAME: ${{ secrets.REGISTRY_USERNAME }}
          REGISTRY_PASSWORD: ${{ secrets.REGISTRY_PASSWORD }}
      - name: Push the images
        run: |
          version=${GITHUB_REF_NAME#v}
          tags=("$version")
          if [[ $version != *-* ]]; then tags+=(latest); fi
          for arch in x64 arm64; do docker load --input "$arch.tar"; done
          for image in $IMAGES; do
            name=$IMAGE_REGISTRY/milena-$image
            for arch in x64 arm64; do
              docker tag "milena-$image:$arch" "$name:$version-$arch"
              docker push "$name:$version-$arch"
            done
            for tag in "${tags[@]}"; do
              docker buildx imagetools create --tag "$name:$tag" "$name:$version-x64" "$name:$version-arm64"
            done
          done

  # Trusted publishing: npm and PyPI accept the identity token of this workflow, so there is no secret.
  publish-npm:
    needs: publish
    if: vars.PUBLISH_NPM == 'true'
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    environment: npm
    permissions:
      id-token: write
    steps:
      # Trusted publishing needs npm 11.5.1, which Node has since 24.5.
      - uses: actions/setup-node@v4
        with:
          node-version: 24
      - uses: actions/download-artifact@v4
        with:
          name: release
      - name: Publish milena-kafka
        run: |
          version=${GITHUB_REF_NAME#v}
          if [[ $version == *-* ]]; then tag=next; else tag=latest; fi
          npm publish "./milena-kafka-$version.tgz" --tag "$tag"

  publish-pypi:
    needs: publish
    if: vars.PUBLISH_PYPI == 'true'
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    environment: pypi
    permissions:
      id-token: write
    steps:
      - uses: actions/download-artifact@v4
        with:
          name: release
      # The action uploads every file in dist.
      - run: mkdir dist && mv ./*.whl dist/
      - uses: pypa/gh-action-pypi-publish@release/v1
