/**
 * Lets gRPC channels find the services of a catalog by name, such as {@code paceline:///orders}.
 * Changes are pushed to the channel, so no DNS cache delays failover.
 */
@NullMarked
package io.paceline.grpc;

import org.jspecify.annotations.NullMarked;
