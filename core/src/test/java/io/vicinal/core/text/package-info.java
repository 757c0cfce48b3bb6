@NullMarked
package io.vicinal.core.text;

import org.jspecify.annotations.NullMarked;
