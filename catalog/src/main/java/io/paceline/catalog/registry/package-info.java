/**
 * Health checks that run in the process that owns a service: TTL, HTTP, TCP, gRPC and callbacks.
 * Only the owner checks its instances; peers trust its results.
 */
@NullMarked
package io.paceline.catalog.registry;

import org.jspecify.annotations.NullMarked;
