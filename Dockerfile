# One image for all programs of the mainnet. Where no registry is reachable, `make image` makes the same of this machine's Node instead.
#   docker build --build-arg BASE=… --build-arg SOURCE_DATE_EPOCH=0 --output type=docker,rewrite-timestamp=true -t enc.local/mainnet:1 .
#   buildah build --build-arg BASE=… --timestamp 0 -t enc.local/mainnet:1 .
# The base has to have Node.js and glibc; give it by digest to get the same image again.
ARG BASE=node:26-bookworm-slim

FROM ${BASE} AS build
WORKDIR /src
COPY package.json package-lock.json ./
RUN npm ci --no-audit --no-fund
COPY . .
RUN npx tsc -p . && node dist/scripts/write-app.js /out

FROM ${BASE}
# The chart names this path.
RUN [ -e /usr/bin/node ] || ln -s "$(command -v node)" /usr/bin/node
COPY --from=build /out/app /app
USER 65532:65532
ENTRYPOINT ["/usr/bin/node", "/app/dist/cli/bpci.js"]
