# Builds the image from the sources: `docker build -f cluster/Dockerfile -t tandem .`
# It has the same files and settings as the image of cluster/packages/build.
FROM rust:1.95-bookworm AS build
RUN apt-get update && apt-get install -y --no-install-recommends busybox-static cmake
WORKDIR /src
COPY . .
RUN cluster/packages/static-binary /tandem --release
RUN cluster/packages/image-root /tandem /image && mkdir /empty

FROM scratch
COPY --from=build /image /
# A new volume gets the owner of this directory.
COPY --from=build --chown=1000:1000 /empty /var/lib/tandem
# A number, because Kubernetes cannot check `runAsNonRoot` against a name.
USER 1000:1000
ENV PATH=/usr/bin:/bin
WORKDIR /var/lib/tandem
VOLUME /var/lib/tandem
# RTP needs the host's network, because it uses thousands of ports.
EXPOSE 5060/tcp 7880/tcp 7881/tcp 7882/tcp 7883/tcp 5060/udp 7883/udp 7885/udp
ENTRYPOINT ["tandem"]
CMD ["serve", "--config", "/etc/tandem/node.toml"]
