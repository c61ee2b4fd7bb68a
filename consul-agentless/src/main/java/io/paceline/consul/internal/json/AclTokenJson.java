package io.paceline.consul.internal.json;

/**
 * The part of an ACL token that the agent reads.
 *
 * @param expirationTime a time in RFC 3339 format, or empty if the token never expires
 */
public record AclTokenJson(String expirationTime) {}
