export { javaReplacer } from './java-replacer';
export { compilePattern, patternProblem, type TextPattern } from './text-pattern';
