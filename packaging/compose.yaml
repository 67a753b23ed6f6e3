# Three nodes that mine on a network of their own, with the rules of dev: docker compose -f compose.yaml up
x-node: &node
  image: cairn:latest
  command: node --network dev --mine --listen /ip4/0.0.0.0/tcp/29421 --peer node1:29421 --peer node2:29421 --peer node3:29421
  restart: unless-stopped

services:
  node1:
    <<: *node
    environment: {CAIRN_NODE_NAME: node1}
    volumes: [node1:/data]
  node2:
    <<: *node
    environment: {CAIRN_NODE_NAME: node2}
    volumes: [node2:/data]
  node3:
    <<: *node
    environment: {CAIRN_NODE_NAME: node3}
    volumes: [node3:/data]

volumes:
  node1:
  node2:
  node3:
