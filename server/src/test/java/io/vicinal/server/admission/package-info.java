@NullMarked
package io.vicinal.server.admission;

import org.jspecify.annotations.NullMarked;
