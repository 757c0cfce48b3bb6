/** Tests of attached directories. */
@NullMarked
package io.vicinal.server.lake;

import org.jspecify.annotations.NullMarked;
