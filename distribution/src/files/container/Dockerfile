# Builds the image from the unpacked archive: docker build -t quorate -f container/Dockerfile .
FROM debian:trixie-slim
# The updater of the Helm chart needs curl and jq.
RUN apt-get update \
 && apt-get install -y --no-install-recommends openjdk-25-jre-headless curl jq \
 && rm -rf /var/lib/apt/lists/* \
 && groupadd --gid 10001 quorate \
 && useradd --uid 10001 --gid quorate --home-dir /var/lib/quorate --no-create-home quorate \
 && install --directory --owner quorate --group quorate --mode 750 /var/lib/quorate
COPY bin /opt/quorate/bin
COPY lib /opt/quorate/lib
COPY conf /opt/quorate/conf
# Classes and the compiler's profile for a faster start, recorded from a cluster under load.
RUN ln -s /opt/quorate/bin/quorate /usr/bin/quorate && quorate --prepare
USER 10001:10001
WORKDIR /var/lib/quorate
VOLUME /var/lib/quorate
# Clients and peers, which is all that 'server run' needs; separate placement drivers; metrics.
EXPOSE 2379 2380 2381 2382
# The launcher becomes the JVM, which receives SIGTERM: a store then transfers its leaderships.
ENTRYPOINT ["/usr/bin/quorate"]
CMD ["--help"]
