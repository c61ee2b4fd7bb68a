/** The built-in seed providers and the syntax for configuring them. */
@NullMarked
package io.paceline.internal.seeds;

import org.jspecify.annotations.NullMarked;
