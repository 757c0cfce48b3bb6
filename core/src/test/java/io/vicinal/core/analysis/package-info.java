@NullMarked
package io.vicinal.core.analysis;

import org.jspecify.annotations.NullMarked;
