# Builds Tandem and runs it as its own user: `docker build -f cluster/Dockerfile -t tandem .`
FROM rust:1-bookworm AS build
WORKDIR /src
COPY . .
RUN cargo build --release --bin tandem

FROM debian:bookworm-slim
RUN apt-get update && apt-get install -y --no-install-recommends curl && rm -rf /var/lib/apt/lists/* \
    && useradd --system --create-home --home-dir /var/lib/tandem tandem
COPY --from=build /src/target/release/tandem /usr/local/bin/tandem
USER tandem
WORKDIR /var/lib/tandem
VOLUME /var/lib/tandem
# HTTP, gRPC, other nodes, WebRTC, SIP. RTP needs the host's network, because it uses thousands of ports.
EXPOSE 7880 7882 7883 7881 7885/udp 5060/udp 5060/tcp
ENTRYPOINT ["tandem"]
CMD ["serve", "--config", "/etc/tandem/node.toml"]
