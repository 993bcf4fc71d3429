# The compiled package, without sandbox, embedded PostgreSQL and build tools. See docs/operations/production.md.
ARG NODE_IMAGE=pinned-node

# The default base image is a stage, because Dependabot does not read build arguments.
FROM node:24.24.1-trixie-slim AS pinned-node

FROM ${NODE_IMAGE} AS build
WORKDIR /build
COPY package.json package-lock.json .npmrc ./
COPY portal/package.json portal/
# Without `--ignore-scripts`, `prepare` would build before the source is here. The build uses the base image's Node.
RUN npm ci --ignore-scripts && rm -f node_modules/.bin/node
COPY . .
RUN npm run build
# If this is empty or cannot be reached, the build warns and uses only the pinned authorities.
ARG RDS_BUNDLE=https://truststore.pki.rds.amazonaws.com/global/global-bundle.pem
RUN NODE_USE_ENV_PROXY=1 node infra/image/rds-authorities.js "$RDS_BUNDLE" > rds.pem
# A repository, or the file of DuckDB's httpfs extension. If it is empty or fails, the build warns and goes on.
ARG HTTPFS_FROM=https://extensions.duckdb.org
RUN sh infra/image/extension.sh "$HTTPFS_FROM" /build/extensions
RUN sh infra/image/prune.sh

FROM ${NODE_IMAGE}
# A bank's scanner finds what nobody needs: the package managers.
RUN rm -rf /usr/local/lib/node_modules /usr/local/bin/npm /usr/local/bin/npx /usr/local/bin/corepack /opt/yarn* \
  && install -d -o 1000 -g 1000 /var/lib/lastro
WORKDIR /app
# The authorities of Amazon's databases, which no system knows.
COPY --from=build /build/rds.pem ./
COPY --from=build /build/package.json ./
COPY --from=build /build/node_modules node_modules
COPY --from=build /build/extensions extensions
COPY --from=build /build/bin bin
COPY --from=build /build/dist dist
RUN ln -s dist/monitoring monitoring
ENV NODE_ENV=production LASTRO_HOME=/var/lib/lastro LASTRO_HOST=0.0.0.0 DUCKDB_EXTENSIONS=/app/extensions
# With these, Fargate gives the folders to their owner here; everything else may be read-only.
VOLUME ["/var/lib/lastro", "/tmp"]
USER 1000:1000
EXPOSE 8080 8082
HEALTHCHECK --start-period=60s CMD ["node", "-e", "fetch('http://127.0.0.1:8080/livez').catch(()=>fetch('http://127.0.0.1:8082/livez')).then(({ok})=>process.exit(ok?0:1),()=>process.exit(1))"]
ENTRYPOINT ["node", "/app/bin/lastro.js"]
CMD ["api"]
