/**
 * Implements the links between datacenters (rule X1): gateways, routing and service subscriptions.
 * See {@code WanEngine} for an overview. Like the gossip engine, the WAN engine is confined to a
 * single thread and has no clock, sockets, threads or random source of its own.
 */
@NullMarked
package io.paceline.wan.engine;

import org.jspecify.annotations.NullMarked;
