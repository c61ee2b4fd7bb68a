/** Files with secrets, which the library and the agent read under the same rules. */
@NullMarked
package io.paceline.secrets;

import org.jspecify.annotations.NullMarked;
