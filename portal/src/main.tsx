import { createRoot } from 'react-dom/client';
import './styles/tokens.css';
import './styles/mantine.css';
import './styles/base.css';
import './styles/frame.css';
import './styles/shared.css';
import './styles/print.css';
import { App } from './app.tsx';

const root = document.getElementById('root');
if (!root) throw new Error('expected the page to have #root');
createRoot(root).render(<App />);
