# From the root of a checkout:
#
#   docker build -f deploy/image/Dockerfile -t vicinal:dev .

FROM debian:13-slim AS build
RUN apt-get update \
 && apt-get install -y --no-install-recommends ca-certificates curl openjdk-25-jdk-headless python3 unzip
WORKDIR /src
COPY . .
RUN --mount=type=cache,target=/root/.m2 bin/image --root /image

# bin/image reads USER and the lines below it, so that its image has the same settings.
FROM scratch
COPY --from=build /image /
USER 10001:10001
ENV PATH=/opt/vicinal/bin:/opt/java/bin:/usr/bin JAVA_HOME=/opt/java LANG=C.UTF-8
ENV MALLOC_ARENA_MAX=2 VICINAL_NO_FILTER=1
LABEL org.opencontainers.image.title=Vicinal org.opencontainers.image.licenses=Apache-2.0
WORKDIR /var/lib/vicinal
VOLUME /var/lib/vicinal
EXPOSE 8740/tcp 8741/tcp 8742/tcp
ENTRYPOINT ["/opt/vicinal/bin/vicinal"]
CMD ["server"]
