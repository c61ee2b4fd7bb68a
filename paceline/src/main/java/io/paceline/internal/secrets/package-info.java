/** Reads secret files, with the same rules for the library and the agent. */
@NullMarked
package io.paceline.internal.secrets;

import org.jspecify.annotations.NullMarked;
