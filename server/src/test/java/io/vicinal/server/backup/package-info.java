@NullMarked
package io.vicinal.server.backup;

import org.jspecify.annotations.NullMarked;
