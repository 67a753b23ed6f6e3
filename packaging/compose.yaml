# Three nodes that mine on a network of their own, with the rules of dev: docker compose -f compose.yaml up
x-node: &node
  image: cairn:latest
  restart: unless-stopped

# Each node names only the others. After `docker network connect`, its own name no longer resolves, and it would wait
# for that name as for a silent peer.
services:
  node1:
    <<: *node
    command: node --network dev --mine --listen /ip4/0.0.0.0/tcp/29421 --peer node2:29421 --peer node3:29421
    environment: {CAIRN_NODE_NAME: node1}
    volumes: [node1:/data]
  node2:
    <<: *node
    command: node --network dev --mine --listen /ip4/0.0.0.0/tcp/29421 --peer node1:29421 --peer node3:29421
    environment: {CAIRN_NODE_NAME: node2}
    volumes: [node2:/data]
  node3:
    <<: *node
    command: node --network dev --mine --listen /ip4/0.0.0.0/tcp/29421 --peer node1:29421 --peer node2:29421
    environment: {CAIRN_NODE_NAME: node3}
    volumes: [node3:/data]

volumes:
  node1:
  node2:
  node3:
