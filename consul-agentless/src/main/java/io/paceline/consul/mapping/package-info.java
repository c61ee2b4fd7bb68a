/** How Paceline's model appears in Consul's catalog: names of nodes, service meta, entries. */
@NullMarked
package io.paceline.consul.mapping;

import org.jspecify.annotations.NullMarked;
