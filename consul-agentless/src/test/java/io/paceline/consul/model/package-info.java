/**
 * A virtual-time model of the Consul servers, used to test the engines. Start with {@link
 * io.paceline.consul.model.ConsulModel}.
 */
package io.paceline.consul.model;
