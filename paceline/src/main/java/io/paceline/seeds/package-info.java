/** The built-in seed providers, and the strings that name them (ADR 104). */
@NullMarked
package io.paceline.seeds;

import org.jspecify.annotations.NullMarked;
