package io.paceline.consul.internal.json;

import com.google.gson.annotations.SerializedName;

/**
 * The body of {@code PUT /v1/catalog/deregister}. If neither a service nor a check is specified,
 * the whole node is deregistered.
 */
@Ignored(unknownFields = true)
public record DeregisterJson(
    String node,
    String datacenter,
    @SerializedName("ServiceID") String serviceId,
    @SerializedName("CheckID") String checkId) {}
