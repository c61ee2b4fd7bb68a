/** The built-in seed providers and the syntax for configuring them (ADR 104). */
@NullMarked
package io.paceline.internal.seeds;

import org.jspecify.annotations.NullMarked;
