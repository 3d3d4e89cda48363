import { useState, type ReactNode } from 'react';
import { Select } from '../ui/fields';

const STORAGE_KEY = 'milena-theme';
const THEMES = { system: 'System theme', light: 'Light theme', dark: 'Dark theme' };

/** Applies the theme that the user chose on an earlier visit. */
export function applyStoredTheme(): void {
  document.documentElement.dataset['theme'] = localStorage.getItem(STORAGE_KEY) ?? 'system';
}

/** Lets the user choose between the light theme, the dark theme and the setting of the operating system. */
export function ThemeSwitch(): ReactNode {
  const [theme, setTheme] = useState(document.documentElement.dataset['theme'] ?? 'system');
  const choose = (chosen: string): void => {
    localStorage.setItem(STORAGE_KEY, chosen);
    applyStoredTheme();
    setTheme(chosen);
  };
  return <Select label="Theme" isLabelHidden options={THEMES} value={theme} onChange={choose} />;
}
