package io.paceline.consul.json;

/** A member in a server's response to {@code /v1/agent/members}, with its gossip address. */
public record PoolMemberJson(String name, String addr, int port, int status) {}
