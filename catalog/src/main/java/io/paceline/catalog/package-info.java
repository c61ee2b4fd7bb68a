/**
 * The protocol-independent model shared by all modules: service instances, nodes, health, and the
 * read side of a catalog. Depends on no other part of Paceline.
 */
@NullMarked
package io.paceline.catalog;

import org.jspecify.annotations.NullMarked;
