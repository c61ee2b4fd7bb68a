/**
 * A model of the Consul servers in virtual time, for the tests of the engines. Start with {@link
 * io.paceline.consul.model.ConsulModel}.
 */
package io.paceline.consul.model;
