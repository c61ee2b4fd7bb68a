/**
 * Links between datacenters (rule X1): gateways, routes and subscriptions to services. {@code
 * WanEngine} has the overview. Like the gossip engine, the WAN engine has no clock, socket, thread
 * or randomness of its own, and one thread owns it.
 */
@NullMarked
package io.paceline.wan.engine;

import org.jspecify.annotations.NullMarked;
