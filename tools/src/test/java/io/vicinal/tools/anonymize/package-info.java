@NullMarked
package io.vicinal.tools.anonymize;

import org.jspecify.annotations.NullMarked;
