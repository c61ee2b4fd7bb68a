/**
 * Records that model Consul's JSON requests and responses. {@link
 * io.paceline.consul.internal.json.ConsulJson} handles serialization, and each record converts to
 * and from the catalog model.
 *
 * <p>Record components match the fields in Consul 1.22, in the same order. Paceline extensions such
 * as {@code Transport} and {@code Zone} are written only when set, so instances that don't use them
 * look exactly as they would in Consul. Paceline has no Raft log, so it reports {@code CreateIndex}
 * and {@code ModifyIndex} as 0.
 */
@NullMarked
package io.paceline.consul.internal.json;

import org.jspecify.annotations.NullMarked;
