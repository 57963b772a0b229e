document.querySelector('footer').textContent = 'The script ran.';
