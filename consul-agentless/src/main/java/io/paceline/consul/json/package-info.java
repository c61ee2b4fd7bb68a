/**
 * Consul's JSON as records, for requests and responses alike. {@link
 * io.paceline.consul.json.ConsulJson} binds them, and each record converts itself from and to the
 * catalog model.
 *
 * <p>Each component corresponds to a field in Consul 1.22, in Consul's order. Fields that Consul
 * lacks, such as {@code Attributes} and {@code Zone}, appear only when set, so other instances look
 * exactly as in Consul. Paceline has no Raft log, so it shows {@code CreateIndex} and {@code
 * ModifyIndex} as 0.
 */
@NullMarked
package io.paceline.consul.json;

import org.jspecify.annotations.NullMarked;
