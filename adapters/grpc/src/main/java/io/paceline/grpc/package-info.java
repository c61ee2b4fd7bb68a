/**
 * Lets gRPC channels find catalog services by name, using targets like {@code paceline:///orders}.
 * Changes are pushed to the channel, so failover isn't delayed by DNS caching.
 */
@NullMarked
package io.paceline.grpc;

import org.jspecify.annotations.NullMarked;
