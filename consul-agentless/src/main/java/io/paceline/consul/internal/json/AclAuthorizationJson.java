package io.paceline.consul.internal.json;

import org.jspecify.annotations.Nullable;

/**
 * One element of a request to {@code POST /v1/internal/acl/authorize}, or of its response (Consul:
 * {@code ACLAuthorizationResponse}).
 *
 * @param segment the name of the service or node
 * @param allow whether access is granted; set only in a response
 */
public record AclAuthorizationJson(
    String resource, String segment, String access, @Nullable Boolean allow) {}
