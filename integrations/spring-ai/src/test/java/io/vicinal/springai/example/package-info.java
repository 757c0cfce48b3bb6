/** The application of the page on Spring AI. It has a package to itself for Boot to scan. */
@NullMarked
package io.vicinal.springai.example;

import org.jspecify.annotations.NullMarked;
