/** Maps Paceline's model to the Consul catalog: node names, service metadata and entries. */
@NullMarked
package io.paceline.consul.internal.mapping;

import org.jspecify.annotations.NullMarked;
